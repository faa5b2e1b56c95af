package io.braid.simulation.replication;

import io.braid.broker.shard.replica.LogComparison;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.files.LogFiles;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Copies;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.NodeProbes;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.kernel.SimProcess;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Selects the replication settings of a run, connects the oracles to the nodes, and waits for the shards to converge. */
public final class ReplicationChecks extends Actor implements Workload {
    private final MetadataOracle metadata;
    private final Map<Integer, ShardOracle> shards = new HashMap<>();

    public ReplicationChecks(Cluster cluster) {
        super(cluster);
        SeededRandom random = world.random("replication");
        cluster.set("flush=" + (random.oneIn(3) ? "group" : "replicated"));
        cluster.set("min.insync.replicas=" + random.between(1, 2));
        cluster.set("replica.lag.time.max.ms=" + random.pick(List.of(1_000, 10_000)));
        cluster.set("leader.imbalance.check.interval.seconds=" + random.between(1, 4));
        cluster.machines.forEach(machine -> machine.disk.useMappings(random.oneIn(2)));

        NodeProbes probes = cluster.probes;
        metadata = new MetadataOracle(cluster, this::oracle);
        new PartitionOracle(cluster).install();
        observeReplicas(probes);
        observeLogs(probes);
        cluster.copies = this::admit;
        Probes.around("io.braid.broker.shard.replica.LogComparison.decide", this::electIfAmbiguous);
    }

    /** Stands in for the operator, for whom a shard waits if its logs do not show which replica has all committed entries. */
    private Object electIfAmbiguous(Probes.Call call) throws Throwable {
        LogComparison.Outcome outcome = (LogComparison.Outcome) call.proceed();
        if (outcome.election().isPresent()
                || outcome.reason().contains("unavailable")
                || cluster.caller().isEmpty()) {
            return outcome;
        }
        ShardImage shard = call.argument(ShardImage.class);
        List<Long> epochs = shard.replicas().stream()
                .map(id -> metadata.newest().broker(id).orElseThrow().epoch())
                .toList();
        world.tally.count("elections that needed an operator");
        return new LogComparison.Outcome(
                oracle(shard.id())
                        .completeReplica(shard)
                        .map(leader -> new Command.RecoverShard(shard.id(), shard.version(), leader, epochs)),
                Optional.empty(),
                "an operator decides, because " + outcome.reason());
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
                SharedLog log = call.field("store.log", SharedLog.class);
                metadata.newest()
                        .shard(Probes.read(log, "context.shard", Integer.class))
                        .ifPresent(
                                shard -> oracle(shard.id()).onCommit(machine, shard, log, call.argument(Long.class)));
            }
        });
        probes.after("broker.shard.replica.LeaderState.proposal", (machine, call, result) -> {
            if (((Optional<?>) result).isPresent()) {
                ShardAssignment assignment = call.field("assignment", ShardAssignment.class);
                List<?> used = call.field("inSync.committed", List.class);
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
            for (Path checkpoint : call.field("context.files", LogFiles.class).checkpoints()) {
                world.check(
                        LogFiles.checkpointLsn(checkpoint) <= lsn,
                        "no checkpoint covers truncated entries",
                        () -> machine + " keeps " + checkpoint + " after a truncation to " + lsn);
            }
        });
        probes.after(
                "log.recovery.LossReport.corruption",
                (machine, call, result) -> world.check(
                        machine.corruptShards.contains(call.field("context.shard", Integer.class)),
                        "recovery finds all flushed entries intact",
                        () -> machine + " reports " + Arrays.toString(call.arguments())));
        probes.after("broker.shard.ShardHost.goOffline", (machine, call, result) -> {
            SharedLog log = call.field("log", SharedLog.class);
            int shardId = call.field("shardId", Integer.class);
            world.check(
                    machine.disk.hasFailed()
                            || log.failedOnStore()
                            || (machine.corruptShards.contains(shardId) && log.stateIsCorrupt()),
                    "only a faulty disk or store takes a shard offline",
                    () -> machine + ": " + call.argument(Exception.class));
        });
        // A snapshot copies corrupt files.
        probes.after("broker.replication.SnapshotSource.opened", (machine, call, result) -> {
            int shardId = call.argument(ShardImage.class).id();
            if (machine.corruptShards.contains(shardId)) {
                cluster.machine(call.argument(Integer.class)).corruptShards.add(shardId);
            }
        });
    }

    /** See {@link Copies#admit}. No client's oracle covers the topic of {@link UncleanElections}. */
    private boolean admit(Machine machine, Copies.Loss loss) {
        ClusterImage image = metadata.newest();
        int expendable = image.topic(UncleanElections.TOPIC)
                .map(topic -> image.shardOf(topic, 0).id())
                .orElse(-1);
        boolean admitted = image.shards().stream()
                .allMatch(
                        shard -> shard.id() == expendable || oracle(shard.id()).survives(shard, machine, loss));
        if (admitted) {
            image.shards().forEach(shard -> oracle(shard.id()).onStruck(shard, machine, loss));
        }
        boolean degraded =
                image.shards().stream().anyMatch(shard -> !shard.isr().containsAll(shard.replicas()));
        world.log((admitted ? "destroys " : "spares ") + loss + " of " + machine);
        world.tally.count("data losses "
                + (admitted ? "in a " + (degraded ? "degraded" : "healthy") + " cluster" : "omitted for a last copy"));
        return admitted;
    }

    @Override
    public void start() {
        SimProcess.current().start("failovers", new FailoverOracle(cluster, metadata::newest)::watch);
    }

    @Override
    public void verify() throws Exception {
        cluster.awaitMetadata(metadata.newest().version());
        world.awaitNone(() -> metadata.newest().shards().stream()
                .filter(shard -> !oracle(shard.id()).hasConverged(shard))
                .map(shard -> "identical replicas of " + shard)
                .toList());
    }
}
