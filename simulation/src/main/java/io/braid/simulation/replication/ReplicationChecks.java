package io.braid.simulation.replication;

import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.log.SharedLog;
import io.braid.log.files.LogFiles;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.cluster.World;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Selects the replication settings of a run, connects the oracles to the nodes, and waits for the shards to converge. */
public final class ReplicationChecks implements Workload {
    private final Cluster cluster;
    private final World world;
    private final MetadataOracle metadata;
    private final Map<Integer, ShardOracle> shards = new HashMap<>();

    public ReplicationChecks(Cluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
        SeededRandom random = world.random("replication");
        cluster.set("flush=" + (random.oneIn(3) ? "group" : "replicated"));
        cluster.set("min.insync.replicas=" + random.between(1, 2));
        cluster.set("replica.lag.time.max.ms=" + random.pick(List.of(1_000, 10_000)));
        cluster.set("leader.imbalance.check.interval.seconds=" + random.between(1, 4));
        cluster.machines.forEach(machine -> machine.disk.useMappings(random.oneIn(2)));

        NodeProbes probes = new NodeProbes(cluster);
        metadata = new MetadataOracle(probes, this::oracle);
        new PartitionOracle(world).observe(probes);
        observeReplicas(probes);
        observeLogs(probes);
    }

    private ShardOracle oracle(int shardId) {
        return shards.computeIfAbsent(shardId, id -> new ShardOracle(cluster));
    }

    private void observeReplicas(NodeProbes probes) {
        probes.after("broker.shard.ShardHost.assign", (machine, call, result) -> {
            ShardAssignment assignment = call.argument(ShardAssignment.class);
            ShardOracle oracle = oracle(assignment.shardId());
            oracle.onAssigned(machine, call.self(), assignment);
            metadata.newest().shard(assignment.shardId()).ifPresent(oracle::checkInSync);
        });
        probes.after("broker.shard.replica.CommitState.advance", (machine, call, advanced) -> {
            if ((Boolean) advanced) {
                SharedLog log = Probes.read(call.self(), "store.log", SharedLog.class);
                metadata.newest()
                        .shard(Probes.read(log, "context.shard", Integer.class))
                        .ifPresent(
                                shard -> oracle(shard.id()).onCommit(machine, shard, log, call.argument(Long.class)));
            }
        });
        probes.after("broker.shard.replica.LeaderState.proposal", (machine, call, result) -> {
            if (((Optional<?>) result).isPresent()) {
                ShardAssignment assignment = Probes.read(call.self(), "assignment", ShardAssignment.class);
                List<?> used = Probes.read(call.self(), "inSync.committed", List.class);
                world.check(
                        used.equals(assignment.inSync()),
                        "an ISR applies only after its commit",
                        () -> machine + " uses " + used + " in " + assignment);
            }
        });
        probes.count("broker.shard.AssignedShards.replaceLog", "snapshots installed");
        probes.count("broker.shard.ShardRebuilds.rebuild", "states rebuilt");
    }

    private void observeLogs(NodeProbes probes) {
        probes.after("log.SharedLog.truncateTo", (machine, call, result) -> {
            world.tally.count("truncations");
            long lsn = call.argument(Long.class);
            for (Path checkpoint :
                    Probes.read(call.self(), "context.files", LogFiles.class).checkpoints()) {
                world.check(
                        LogFiles.checkpointLsn(checkpoint) <= lsn,
                        "no checkpoint covers truncated entries",
                        () -> machine + " keeps " + checkpoint + " after a truncation to " + lsn);
            }
        });
        probes.after(
                "log.recovery.LossReport.lost",
                (machine, call, result) -> world.check(
                        call.arguments().length == 0 || isCorruptionInjected(),
                        "recovery finds all flushed entries",
                        () -> machine + " reports " + Arrays.toString(call.arguments())));
        probes.after(
                "broker.shard.ShardHost.goOffline",
                (machine, call, result) -> world.check(
                        machine.disk.hasFailed()
                                || Probes.read(call.self(), "log", SharedLog.class)
                                        .failedOnStore()
                                || (isCorruptionInjected()
                                        && Probes.read(call.self(), "log", SharedLog.class)
                                                .stateIsCorrupt()),
                        "only a faulty disk or store takes a shard offline",
                        () -> machine + ": " + call.argument(Exception.class)));
    }

    /** Snapshots copy corrupt files. A log without a valid checkpoint also reports its deleted segments as lost. */
    private boolean isCorruptionInjected() {
        return cluster.machines.stream().anyMatch(machine -> machine.corrupted);
    }

    @Override
    public void verify() throws Exception {
        long version = metadata.newest().version();
        world.await("all brokers to apply metadata version " + version, () -> cluster.machines.stream()
                .allMatch(machine -> machine.isServing() && machine.image().version() >= version));
        world.awaitNone(() -> metadata.newest().shards().stream()
                .filter(shard -> !oracle(shard.id()).hasConverged(shard))
                .map(shard -> "identical replicas of " + shard)
                .toList());
    }
}
