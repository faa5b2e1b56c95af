package io.braid.simulation.coordinators;

import io.braid.image.TopicImage;
import io.braid.log.SharedLog;
import io.braid.log.table.PartitionTable;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives one topic {@code flush=group} in a cluster without fsync. A power failure can then erase the coordinator's decision, so
 * a commit is as durable as that topic's records only if a disk has its markers.
 */
final class DurableCommits extends Actor {
    private static final String TOPIC = "app.main";

    /** All logs that each shard has had, because a fault may strike between an fsync and the response. */
    private final Map<Integer, Set<SharedLog>> logs = new HashMap<>();

    private final List<Marker> markers = new ArrayList<>();
    /** Null unless this run has changed the topic. */
    private TopicImage strict;

    private record Marker(int shard, long lsn, int partition, long offset) {}

    DurableCommits(Cluster cluster) {
        super(cluster);
        cluster.probes.after(
                TransactionOracle.SHARD + "ShardHost.assign",
                (machine, call, result) -> logs.computeIfAbsent(
                                call.field("shardId", Integer.class), shard -> new HashSet<>())
                        .add(call.field("log", SharedLog.class)));
        cluster.probes.before(
                TransactionOracle.SHARD + "append.TransactionParticipant.appendMarkers",
                (machine, call, result) -> onMarkers(call));
    }

    void start() throws Exception {
        // These features change the flush settings, or the numbers under which the shards store a partition.
        if (cluster.fsyncs()
                || Stream.of("operators", "moves", "balancer").anyMatch(world::has)
                || world.random("durable commits").oneIn(3)) {
            return;
        }
        world.await("an fsync for " + TOPIC, () -> {
            cluster.topics.set(TOPIC, "flush", "group");
            return cluster.image().topic(TOPIC).orElseThrow().configs().containsKey("flush");
        });
        cluster.awaitMetadata(cluster.image().version());
        strict = cluster.image().topic(TOPIC).orElseThrow();
    }

    private void onMarkers(Probes.Call call) {
        SharedLog log = call.field("log", SharedLog.class);
        PartitionTable table = log.partitions();
        for (int row : call.argument(int[].class)) {
            if (strict != null && table.topicIdMsb(row) == strict.id().getMostSignificantBits()) {
                int shard = call.field("host.shardId", Integer.class);
                markers.add(new Marker(shard, log.nextLsn(), table.partition(row), table.nextOffset(row)));
            }
        }
    }

    /** Checks a record whose producer has just learned of the commit. */
    void onCommitted(Write write) {
        if (strict == null || !write.topic.name.equals(TOPIC)) {
            return;
        }
        world.tally.count("fsynced commits checked");
        world.check(
                markers.stream()
                        .filter(marker -> marker.partition == write.partition && marker.offset > write.offset())
                        .anyMatch(marker ->
                                logs.get(marker.shard).stream().anyMatch(log -> log.flushedLsn() > marker.lsn)),
                "a commit is as durable as its records",
                () -> "no disk has a marker after " + write);
    }
}
