package io.braid.simulation;

import io.braid.broker.shard.replica.ShardStore;
import io.braid.log.entry.AppliedEntries;
import io.braid.log.entry.CorruptRunException;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryRun;
import io.braid.log.entry.EntryType;
import io.braid.log.table.EpochTable;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.ProducerTable;
import io.braid.log.table.RowPrefetch;
import io.braid.log.table.TableSnapshot;
import io.braid.log.table.TransactionTable;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import org.apache.kafka.common.Uuid;

/** An open shard log on a {@link ShardDisk}. Opening it runs recovery. */
final class SimStore implements ShardStore {
    private final ShardDisk disk;
    private final Bugs bugs;
    private final Tally tally;
    private SimTables tables = new SimTables();
    private long durableLsn;
    private int truncations;
    private List<LogEntry> arriving = List.of();
    private boolean counts;

    SimStore(ShardDisk disk, Bugs bugs, Tally tally) {
        this.disk = disk;
        this.bugs = bugs;
        this.tally = tally;
        recover();
        durableLsn = nextLsn();
        disk.force(disk.size());
    }

    /** Loads the latest checkpoint and replays the entries after it. */
    private void recover() {
        ShardDisk.Checkpoint from = disk.newestCheckpoint();
        tables = from == null ? new SimTables() : from.tables().copy();
        tables.all.compactedEnds((idMsb, idLsb, partition) ->
                disk.compacted().ends().getOrDefault(new Partition(new Uuid(idMsb, idLsb), partition), 0L));
        int replayFrom = from == null ? 0 : from.written();
        List<LogEntry> replayed = new ArrayList<>();
        for (LogEntry entry : disk.written().subList(replayFrom, disk.size())) {
            if (entry.is(EntryType.TRUNCATION)) {
                while (!replayed.isEmpty() && replayed.get(replayed.size() - 1).lsn() >= entry.lsn()) {
                    replayed.remove(replayed.size() - 1);
                }
            } else {
                replayed.add(entry);
            }
        }
        replayed.forEach(tables::apply);
        disk.compacted().ends().forEach((partition, end) -> {
            Uuid id = partition.topicId();
            tables.transactions.onCompacted(
                    tables.partitions.find(
                            id.getMostSignificantBits(), id.getLeastSignificantBits(), partition.index()),
                    end);
        });
    }

    @Override
    public PartitionTable partitions() {
        return tables.partitions;
    }

    @Override
    public ProducerTable producers() {
        return tables.producers;
    }

    @Override
    public TransactionTable transactions() {
        return tables.transactions;
    }

    @Override
    public EpochTable epochs() {
        return tables.epochs;
    }

    @Override
    public RowPrefetch prefetch() {
        return tables.all.prefetch();
    }

    @Override
    public TableSnapshot tableSnapshot() {
        return tables.all.snapshot();
    }

    @Override
    public long startLsn() {
        return disk.startLsn();
    }

    @Override
    public boolean hasSmallSnapshot() {
        return disk.archive().exists();
    }

    @Override
    public long archiveAppliedLsn() {
        return bugs.is(Bug.APPLIED_CATALOG_TRUNCATED) ? 0 : disk.archive().catalogLsn() + 1;
    }

    @Override
    public long nextLsn() {
        return Lsns.end(entries());
    }

    @Override
    public long durableLsn() {
        return durableLsn;
    }

    @Override
    public void countRecords() {
        counts = true;
    }

    /** Switches together with the LSN numbering, so that runs cover both the single and the packed log-start entry. */
    @Override
    public boolean usesNewestFormat() {
        return counts;
    }

    @Override
    public long append(EntryBatch batch, long nowMs) {
        long first = nextLsn();
        boolean countsAlready =
                !entries().isEmpty() && entries().get(entries().size() - 1).counts();
        batch.number(first, counts || countsAlready);
        for (int i = 0; i < batch.size(); i++) {
            boolean ofRow = batch.type(i) == EntryType.BATCH;
            int row = batch.row(i);
            write(LogEntry.of(
                    batch,
                    i,
                    ofRow ? tables.partitions.topicIdMsb(row) : batch.idMsb(i),
                    ofRow ? tables.partitions.topicIdLsb(row) : batch.idLsb(i),
                    ofRow ? tables.partitions.partition(row) : batch.partition(i)));
        }
        return first;
    }

    /** Sets the entries for the next {@link #appendReplicated}, because a simulated {@link EntryRun} has no bytes. */
    void arriving(List<LogEntry> run) {
        arriving = run;
    }

    @Override
    public void appendReplicated(EntryRun run, long nowMs, AppliedEntries listener) throws IOException {
        List<LogEntry> appended = arriving;
        arriving = List.of();
        int epoch = tables.epochs.latestEpoch();
        if (run.firstLsn() != nextLsn()) {
            throw new CorruptRunException("the run starts at LSN " + run.firstLsn() + " instead of " + nextLsn());
        }
        for (LogEntry entry : appended) {
            if (entry.leaderEpoch() < epoch) {
                throw new CorruptRunException("epoch " + entry.leaderEpoch() + " after " + epoch);
            }
            epoch = entry.leaderEpoch();
        }
        appended.forEach(entry -> write(entry, listener));
    }

    private void write(LogEntry entry, AppliedEntries listener) {
        if (entry.isBatch()) {
            int before = tables.partitions.find(entry.idMsb(), entry.idLsb(), entry.partition());
            long start = before < 0 ? 0 : tables.partitions.nextOffset(before);
            write(entry);
            int row = tables.partitions.find(entry.idMsb(), entry.idLsb(), entry.partition());
            listener.onBatch(
                    entry.lsn(),
                    row,
                    start,
                    entry.lastOffset() + 1,
                    entry.payload().remaining());
            return;
        }
        for (LogEntry start : entry.logStarts()) {
            listener.onLogStart(start.lsn(), start.idMsb(), start.idLsb(), start.partition(), start.offset());
        }
        if (entry.is(EntryType.TOPIC_DELETED)) {
            listener.onTopicDeleted(entry.lsn(), entry.idMsb(), entry.idLsb());
        }
        write(entry);
    }

    private void write(LogEntry entry) {
        disk.write(entry);
        tables.apply(entry);
        bugs.applied(entry, tables);
    }

    @Override
    public void truncateTo(long lsn, long nowMs) {
        if (lsn >= nextLsn()) {
            return;
        }
        tally.count("truncations");
        if (disk.newestCheckpoint() != null && disk.newestCheckpoint().lsn() > lsn) {
            tally.count("truncations below a checkpoint");
        }
        if (!bugs.is(Bug.CHECKPOINT_ABOVE_TRUNCATION)) {
            disk.dropCheckpointsAbove(lsn);
        }
        disk.write(LogEntry.truncation(lsn));
        disk.force(disk.size());
        truncations++;
        recover();
        durableLsn = nextLsn();
    }

    @Override
    public void onCommitted(long lsn) {
        tables.transactions.onCommitted(tables.partitions, lsn);
    }

    @Override
    public OptionalLong findBatch(
            int partitionRow, long producerId, short epoch, int firstSequence, int lastSequence, long newestOffset) {
        for (int i = entries().size() - 1; i >= 0; i--) {
            LogEntry entry = entries().get(i);
            if (entry.isBatch()
                    && !entry.isCopy()
                    && tables.partitions.find(entry.idMsb(), entry.idLsb(), entry.partition()) == partitionRow
                    && BatchHeader.producerId(entry.payload(), 0) == producerId
                    && BatchHeader.producerEpoch(entry.payload(), 0) == epoch
                    && BatchHeader.baseSequence(entry.payload(), 0) == firstSequence
                    && BatchHeader.lastSequence(entry.payload(), 0) == lastSequence) {
                return OptionalLong.of(entry.offset());
            }
        }
        return OptionalLong.empty();
    }

    // ---- called by the simulated process

    /** Returns all entries in LSN order. Do not modify the list. */
    List<LogEntry> entries() {
        return disk.live();
    }

    /** Starts an fsync of the current entries. Run the returned task on completion to advance {@link #durableLsn}. */
    Runnable force() {
        int written = disk.size();
        long lsn = nextLsn();
        int since = truncations;
        return () -> {
            disk.force(written);
            if (since == truncations) {
                durableLsn = Math.max(durableLsn, lsn);
            }
        };
    }

    SimTables tables() {
        return tables;
    }

    /** Evicts all rows that are not in use, so that nearly every request loads its rows from a run. */
    void evict(IntPredicate release) {
        int cached = tables.partitions.cachedRows();
        tables.evict(release);
        if (tables.partitions.cachedRows() < cached) {
            tally.count("evictions");
        }
    }

    ShardDisk disk() {
        return disk;
    }

    /** Fsyncs the log, then writes a checkpoint. */
    void checkpoint() {
        disk.force(disk.size());
        durableLsn = nextLsn();
        disk.checkpoint(new ShardDisk.Checkpoint(nextLsn(), disk.size(), tables.copy()));
    }
}
