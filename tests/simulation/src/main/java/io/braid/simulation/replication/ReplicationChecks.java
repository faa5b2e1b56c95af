package io.braid.simulation.replication;

import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.image.placement.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotFile;
import io.braid.log.disk.Checksums;
import io.braid.log.files.LogFiles;
import io.braid.log.inspect.InspectedEntry;
import io.braid.log.table.PartitionTable;
import io.braid.protocol.records.BatchHeader;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Copies;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.NodeProbes;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.kernel.SimProcess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Selects the replication settings of a run, connects the oracles to the nodes, and waits for the shards to converge. */
public final class ReplicationChecks extends Actor implements Workload, Copies {
    private final MetadataOracle metadata;
    private final ElectionOperator operator;
    private final Map<Integer, ShardOracle> shards = new HashMap<>();

    public ReplicationChecks(Cluster cluster) {
        super(cluster);
        SeededRandom random = world.random("replication");
        cluster.set("flush=" + (random.oneIn(4) ? "replicated" : "group"));
        cluster.set(random.pick(List.of("", "", "min.insync.replicas=1", "min.insync.replicas=2")));
        cluster.set("log.scrub.interval.ms=" + random.pick(List.of(5_000, 40_000)));
        cluster.set("replica.lag.time.max.ms=" + random.pick(List.of(1_000, 10_000)));
        cluster.set("leader.imbalance.check.interval.seconds=" + random.between(1, 4));
        cluster.machines.forEach(machine -> machine.disk.useMappings(random.oneIn(2)));

        NodeProbes probes = cluster.probes;
        metadata = new MetadataOracle(cluster, this::oracle);
        new PartitionOracle(cluster).install();
        observeReplicas(probes);
        observeLogs(probes);
        cluster.copies = this;
        operator = new ElectionOperator(cluster, metadata::newest, id -> oracle(id).copies);
    }

    private ShardOracle oracle(int shardId) {
        return shards.computeIfAbsent(
                shardId, id -> new ShardOracle(cluster, () -> metadata.newest().shard(id)));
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
                world.checkAlways(
                        used.equals(assignment.inSync()),
                        "an ISR applies only after its commit",
                        () -> machine + " uses " + used + " in " + assignment);
            }
        });
        probes.count("broker.shard.AssignedShards.replaceLog", "snapshots installed");
        probes.count("broker.shard.ShardRebuilds.rebuild", "states rebuilt");
    }

    private void observeLogs(NodeProbes probes) {
        for (String method : List.of("applyBatch", "applyCopiedBatch")) {
            probes.before(
                    "log.EntryApplier." + method,
                    (machine, call, result) -> shards.values()
                            .forEach(oracle -> oracle.onBatch(machine, call.self(), () -> batchOf(call))));
        }
        probes.before(
                "log.SharedLog.truncateTo",
                (machine, call, result) -> metadata.newest()
                        .shard(call.field("context.shard", Integer.class))
                        .ifPresent(shard -> oracle(shard.id())
                                .onTruncation(machine, shard, (SharedLog) call.self(), call.argument(Long.class))));
        probes.after("log.SharedLog.truncateTo", (machine, call, result) -> {
            world.tally.count("truncations");
            long lsn = call.argument(Long.class);
            for (Path checkpoint : call.field("context.files", LogFiles.class).checkpoints()) {
                world.checkAlways(
                        LogFiles.checkpointLsn(checkpoint) <= lsn,
                        "no checkpoint covers truncated entries",
                        () -> machine + " keeps " + checkpoint + " after a truncation to " + lsn);
            }
        });
        probes.after(
                "log.recovery.LossReport.corruption",
                (machine, call, result) -> world.checkAlways(
                        machine.corruptShards.contains(call.field("context.shard", Integer.class)),
                        "recovery finds all flushed entries intact",
                        () -> machine + " reports " + Arrays.toString(call.arguments())));
        probes.after("broker.shard.ShardHost.goOffline", (machine, call, result) -> {
            SharedLog log = call.field("log", SharedLog.class);
            int shardId = call.field("shardId", Integer.class);
            world.checkAlways(
                    machine.disk.hasFailed() || log.failedOnStore() || machine.corruptShards.contains(shardId),
                    "only a faulty disk or store takes a shard offline",
                    () -> machine + ": " + call.argument(Exception.class));
        });
        probes.around("broker.replication.SnapshotSource.opened", this::offerSnapshot);
        // A snapshot may copy corrupt files.
        probes.before("broker.shard.AssignedShards.replaceLog", (machine, call, result) -> {
            int shardId = call.argument(Integer.class);
            if (cluster.machines.stream().anyMatch(source -> source.corruptShards.contains(shardId))) {
                machine.corruptShards.add(shardId);
            }
        });
    }

    /** A copy may be corrupt only if it replaces nothing, and no other replica is in sync. The receiver's checksums reject later faults. */
    private Object offerSnapshot(Probes.Call call) throws Throwable {
        Machine machine = cluster.caller().orElseThrow();
        ShardImage shard = call.argument(ShardImage.class);
        Map<String, BooleanSupplier> before = Map.copyOf(machine.corruptSegments);
        Object response = call.proceed();
        boolean onlyChoice = shard.isr().size() <= 1 && Probes.read(call.arguments()[0], "emptyLog", Boolean.class);
        for (SnapshotFile file : call.argument(LogSnapshot.class).manifest().files()) {
            String name = shard.id() + "/" + file.name();
            world.checkAlways(
                    onlyChoice
                            || !before.getOrDefault(name, () -> false).getAsBoolean()
                            || failsItsChecksum(machine, shard, file),
                    "no replica copies a corrupt log",
                    () -> machine + " offers " + name);
        }
        return response;
    }

    /** The leader reuses the checksum of a file that it verified earlier. The receiver then rejects the corrupt file. */
    private static boolean failsItsChecksum(Machine machine, ShardImage shard, SnapshotFile file) throws IOException {
        for (Path directory : machine.logDirectories()) {
            Path path = directory.resolve("shards/" + shard.id() + "/" + file.name());
            if (Files.exists(path)) {
                return Checksums.of(ByteBuffer.wrap(Files.readAllBytes(path), 0, (int) file.length())) != file.crc32c();
            }
        }
        return false;
    }

    private static CommittedLog.Batch batchOf(Probes.Call call) {
        PartitionTable table = call.field("tables.partitions", PartitionTable.class);
        int row = call.argument(Integer.class);
        ByteBuffer source = call.argument(ByteBuffer.class);
        int at = (Integer) call.arguments()[3];
        byte[] bytes = new byte[BatchHeader.sizeInBytes(source, at)];
        source.get(at, bytes);
        return new CommittedLog.Batch(
                new Uuid(table.topicIdMsb(row), table.topicIdLsb(row)),
                table.partition(row),
                MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).firstBatch());
    }

    @Override
    public void onCacheLost(Machine machine) {
        shards.values().forEach(oracle -> oracle.copies.onCacheLost(machine));
    }

    @Override
    public void onDamaged(Machine machine, int shard) {
        oracle(shard).copies.onDamaged(machine);
    }

    @Override
    public void onDeleted(Machine machine, int shard) {
        oracle(shard).copies.onDeleted(machine);
    }

    @Override
    public void onCorrupted(Machine machine, int shard, List<InspectedEntry> entries, BooleanSupplier lasts) {
        oracle(shard).copies.onCorrupted(machine, entries, lasts);
    }

    @Override
    public Runnable onUnmounted(Machine machine, int shard) {
        return oracle(shard).copies.onUnmounted(machine);
    }

    @Override
    public void start() {
        SimProcess.current().start("failovers", new FailoverOracle(cluster, metadata::newest)::watch);
        world.newProcess("election-operator").start("elections", operator::watch);
    }

    @Override
    public void verify() throws Exception {
        cluster.awaitMetadata(metadata.newest().version());
        world.awaitNone(() -> metadata.newest().shards().stream()
                .flatMap(shard -> oracle(shard.id()).copies.unrepaired(shard))
                .toList());
        world.awaitNone(() -> metadata.newest().shards().stream()
                .filter(shard -> !oracle(shard.id()).hasConverged(shard))
                .map(shard -> "identical replicas of " + shard)
                .toList());
    }
}
