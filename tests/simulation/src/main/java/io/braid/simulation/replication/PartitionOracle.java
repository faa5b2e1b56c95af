package io.braid.simulation.replication;

import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import io.braid.protocol.records.BatchHeader;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.NodeProbes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Checks the order of each partition's appends, and the offsets that its replicas report to readers. */
final class PartitionOracle extends Actor {

    /** A partition in one log, which its {@code EntryApplier} identifies. */
    private record Key(Object applier, long topicIdLsb, int partition) {}

    private static final class History {
        /** The LSN of the entry that set each end offset. */
        final Map<Long, Long> ends = new HashMap<>();
        /** The LSN of the entry that set each log start offset. */
        final Map<Long, Long> starts = new HashMap<>();

        int leaderEpoch = -1;
        long highWatermark;
        long lastStableOffset;
    }

    PartitionOracle(Cluster cluster) {
        super(cluster);
    }

    void install() {
        NodeProbes probes = cluster.probes;
        probes.before(
                "log.EntryApplier.applyBatch",
                (machine, call, result) -> onBatch(
                        machine, call.self(), call.argument(Integer.class), call.argument(ByteBuffer.class), (Integer)
                                call.arguments()[3]));
        probes.before("log.EntryApplier.applyLogStart", (machine, call, result) -> {
            Object[] arguments = call.arguments();
            int row = table(call.self()).cached((Long) arguments[1], (Long) arguments[2], (Integer) arguments[3]);
            long offset = (Long) arguments[4];
            if (row >= 0 && offset > table(call.self()).logStartOffset(row)) {
                history(machine, call.self(), row).starts.put(offset, nextLsn(call.self()));
            }
        });
        probes.after(
                "broker.shard.read.ShardReads.snapshot",
                (machine, call, result) ->
                        onReported(machine, call.self(), call.argument(Integer.class), (PartitionSnapshot) result));
        probes.before(
                "broker.shard.append.ParkedAppends.holds",
                (machine, call, result) -> parked(machine).add(call.argument(AppendTask.class)));
        probes.before(
                "broker.shard.append.AppendTask.reject",
                (machine, call, result) -> parked(machine).remove((AppendTask) call.self()));
        probes.before(
                "broker.shard.append.LinkAppends.holds", // the stage after ParkedAppends
                (machine, call, result) -> onReleased(machine, call.argument(AppendTask.class)));
        probes.count("broker.shard.append.ParkedAppends.onLoaded", "appends parked");
    }

    private void onBatch(Machine machine, Object applier, int row, ByteBuffer buffer, int at) {
        long expected = table(applier).nextOffset(row);
        long offset = BatchHeader.baseOffset(buffer, at);
        // A move copies the gaps that compaction and deletions have left.
        boolean moved = table(applier).partition(row) >= PartitionKey.FIRST_MOVED;
        world.checkAlways(
                moved ? offset >= expected : offset == expected,
                "offsets are consecutive",
                () -> machine + " appends offset " + offset + " instead of " + expected + " at LSN "
                        + nextLsn(applier));
        history(machine, applier, row).ends.put(BatchHeader.lastOffset(buffer, at) + 1, nextLsn(applier));
    }

    private void onReported(Machine machine, Object reads, int row, PartitionSnapshot now) {
        ShardReplica replica = Probes.read(reads, "replica", ShardReplica.class);
        if (!replica.highWatermarksKnown()) {
            return;
        }
        History history = history(machine, Probes.read(reads, "log.applier", Object.class), row);
        Supplier<String> detail =
                () -> machine + " reports " + now + " at commit LSN " + replica.commitLsn() + ", after high watermark "
                        + history.highWatermark + " and last stable offset " + history.lastStableOffset;
        world.checkAlways(
                history.ends.getOrDefault(now.highWatermark(), -1L) < replica.commitLsn(),
                "consumers see committed records only",
                detail);
        world.checkAlways(
                history.starts.getOrDefault(now.logStartOffset(), -1L) < replica.commitLsn(),
                "only committed deletions are visible",
                detail);
        if (now.leaderEpoch() == history.leaderEpoch) {
            world.checkAlways(now.highWatermark() >= history.highWatermark, "high watermarks never go back", detail);
            world.checkAlways(
                    now.lastStableOffset() >= history.lastStableOffset, "last stable offsets never go back", detail);
        }
        history.leaderEpoch = now.leaderEpoch();
        history.highWatermark = now.highWatermark();
        history.lastStableOffset = now.lastStableOffset();
    }

    private void onReleased(Machine machine, AppendTask task) {
        List<AppendTask> parked = parked(machine);
        for (AppendTask earlier : parked.subList(0, Math.max(0, parked.indexOf(task)))) {
            world.checkAlways(
                    Collections.disjoint(partitions(earlier), partitions(task)),
                    "a partition's appends keep their order",
                    () -> "on " + machine + ", " + partitions(task) + " overtakes " + partitions(earlier));
        }
        parked.remove(task);
    }

    private static List<String> partitions(AppendTask task) {
        return task.appends().stream()
                .map(append -> append.topicId() + "-" + append.partition())
                .toList();
    }

    private static List<AppendTask> parked(Machine machine) {
        return machine.process().local("parked appends", ArrayList::new);
    }

    private static History history(Machine machine, Object applier, int row) {
        Map<Key, History> all = machine.process().local("partition histories", HashMap::new);
        PartitionTable table = table(applier);
        return all.computeIfAbsent(new Key(applier, table.topicIdLsb(row), table.partition(row)), key -> new History());
    }

    private static PartitionTable table(Object applier) {
        return Probes.read(applier, "tables.partitions", PartitionTable.class);
    }

    private static long nextLsn(Object applier) {
        return Probes.read(applier, "nextLsn", Long.class);
    }
}
