package io.braid.chaos;

import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.SharedStore;
import io.braid.chaos.mix.Mix;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One cluster of a run, with the run's options. Creates that cluster.
 *
 * @param kafkaHome the Apache Kafka installation to run instead of Braid
 * @param directory the directory for data, logs and the history
 * @param log receives the progress
 */
record RunPlan(RunOptions options, int nodes, Optional<Path> kafkaHome, Path directory, Consumer<String> log) {

    /** Shortens the group timeouts, which would otherwise outlast the faults. */
    private static final Map<String, String> GROUP_SETTINGS = Map.of(
            "offsets.topic.num.partitions", "8",
            "group.initial.rebalance.delay.ms", "500",
            "group.consumer.session.timeout.ms", "6000",
            "group.consumer.heartbeat.interval.ms", "1000");

    Path history() {
        return directory.resolve("history.jsonl");
    }

    /** Returns this plan for another cluster. */
    RunPlan on(int count, Optional<Path> kafka, Path data) {
        return new RunPlan(options, count, kafka, data, log);
    }

    String broker() {
        return kafkaHome.isPresent() ? "kafka" : "braid";
    }

    int replicas() {
        return Math.min(3, nodes);
    }

    int minInSync() {
        return Math.min(options.plant == PlantedBug.UNCLEAN ? 1 : 2, replicas());
    }

    /** Returns a Braid or Apache Kafka cluster that supports only process faults. */
    LocalCluster plainCluster() throws IOException, InterruptedException {
        return kafkaHome.isPresent() ? KafkaNodes.cluster(kafkaSetup()) : plainBraid();
    }

    BraidMachines plainBraid() throws IOException {
        return braid(BraidMachines.Network.NOTHING, 0);
    }

    /** Returns a cluster with default settings, except for those on the command line. */
    BraidMachines defaultBraid() throws IOException {
        return new BraidMachines(setup(new HashMap<>()), BraidMachines.Network.NOTHING, gateways(), 0);
    }

    NodeSetup kafkaSetup() {
        Map<String, String> settings = new HashMap<>(GROUP_SETTINGS);
        settings.put("group.consumer.min.session.timeout.ms", "6000");
        settings.put("group.consumer.min.heartbeat.interval.ms", "1000");
        return new NodeSetup(kafkaHome.orElseThrow(), directory, nodes, options.heap, settings);
    }

    /**
     * Returns a cluster with few shards and small segments, so that even a short run puts many partitions in each shard,
     * rolls segments, writes checkpoints and evicts partitions.
     */
    BraidMachines braid(BraidMachines.Network cuttable, int smallDiskMib) throws IOException {
        Map<String, String> settings = new HashMap<>(GROUP_SETTINGS);
        settings.put("default.replication.factor", Integer.toString(replicas()));
        settings.put("min.insync.replicas", Integer.toString(minInSync()));
        settings.put("shards.per.pool", "8");
        settings.put("log.segment.bytes", Integer.toString(8 << 20));
        settings.put("log.checkpoint.bytes", Integer.toString(1 << 20));
        settings.put("state.cache.bytes", Integer.toString(64 << 10));
        settings.put("log.min.free.bytes", Integer.toString(32 << 20));
        settings.put("transaction.state.log.num.partitions", "8");
        if (options.mix()) {
            settings.putAll(Mix.NODE_SETTINGS);
        }
        if (options.store()) {
            settings.putAll(new SharedStore(directory).create());
        }
        return new BraidMachines(setup(settings), cuttable, gateways(), smallDiskMib);
    }

    /** Restores the default of {@code flush}, which the launcher of the benchmarks overrides. */
    private NodeSetup setup(Map<String, String> settings) throws IOException {
        settings.put("flush", "group");
        settings.putAll(options.settings);
        return new NodeSetup(BraidNodes.command(), directory, nodes, options.heap, settings);
    }

    private BraidMachines.Gateways gateways() {
        if (options.plant == PlantedBug.SENT_TWICE) {
            return BraidMachines.Gateways.FAULTY;
        }
        return options.gateways() || options.mix() ? BraidMachines.Gateways.SOUND : BraidMachines.Gateways.NONE;
    }
}
