package io.braid.log.table;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;

/**
 * The state derived from a log's entries: partitions, producers, transactions and epochs. Appends and recovery apply
 * entries in the same way. Owned by the shard thread.
 */
public final class LogTables {
    /** The value of {@link #countedFrom} if no entry uses one LSN per record. */
    public static final long NEVER = Long.MAX_VALUE;

    public final PartitionTable partitions;
    public final ProducerTable producers;
    public final TransactionTable transactions;
    public final EpochTable epochs;
    private long countedFrom = NEVER;
    /** Whether an entry in the older format, with one LSN per batch, has been seen. */
    private boolean sawUncounted;

    private long nowMs;

    public LogTables(
            PartitionTable partitions, ProducerTable producers, TransactionTable transactions, EpochTable epochs) {
        this.partitions = partitions;
        this.producers = producers;
        this.transactions = transactions;
        this.epochs = epochs;
    }

    public static LogTables empty(long producerMaxBytes, long producerSeed) {
        PartitionTable partitions = new PartitionTable();
        return new LogTables(
                partitions,
                new ProducerTable(partitions, producerMaxBytes, producerSeed),
                new TransactionTable(),
                new EpochTable());
    }

    /** Sets the current time. Producer state ages from the time of the append, regardless of record timestamps. */
    public void now(long atMs) {
        nowMs = atMs;
    }

    /** Returns the LSN from which all entries use one LSN per record, or {@link #NEVER}. */
    public long countedFrom() {
        return countedFrom;
    }

    /** Returns whether the log has switched to one LSN per record. */
    public boolean countsRecords() {
        return countedFrom != NEVER;
    }

    /** Restores {@link #countedFrom} from a checkpoint. */
    void countedFrom(long lsn) {
        countedFrom = lsn;
    }

    /**
     * Records the format of an entry. Call this before {@link #onEpoch}. If all checkpoints and the start of the log
     * are lost, the missing entries are assumed to have had the same format as the rest.
     *
     * @param counts whether the entry uses one LSN per record
     */
    public void onFormat(boolean counts, long lsn) {
        sawUncounted |= !counts;
        if (counts && countedFrom == NEVER) {
            countedFrom = sawUncounted || epochs.size() > 0 ? lsn : 0;
        }
    }

    /** Removes the leader epochs and format changes starting at {@code lsn}. */
    public void truncate(long lsn) {
        epochs.truncate(lsn);
        countedFrom = countedFrom >= lsn ? NEVER : countedFrom;
    }

    /** Records the leader epoch of an entry. */
    public void onEpoch(int leaderEpoch, long lsn) {
        if (leaderEpoch > epochs.latestEpoch()) {
            epochs.start(leaderEpoch, lsn);
        }
    }

    /** Like {@link #onBatch(int, ByteBuffer, int, long)}, for a batch that will never be undone. */
    public void onBatch(int row, ByteBuffer buffer, int at) {
        onBatch(row, buffer, at, TransactionTable.SETTLED);
    }

    /**
     * Applies the batch at index {@code at} of the buffer, without indexing it.
     *
     * @param lsn the entry's LSN if it may be undone, otherwise {@link TransactionTable#SETTLED}
     */
    public void onBatch(int row, ByteBuffer buffer, int at, long lsn) {
        int size = BatchHeader.sizeInBytes(buffer, at);
        long lastOffset = BatchHeader.lastOffset(buffer, at);
        partitions.setNextOffset(row, lastOffset + 1);
        partitions.addBytes(row, size);
        producers.onBatch(row, buffer, at, nowMs);
        transactions.onBatch(row, buffer, at, lsn);
    }

    /** Like {@link #onLogStart(long, long, int, long, long)}, for an entry that will never be undone. */
    public void onLogStart(long idMsb, long idLsb, int partition, long newLogStart) {
        onLogStart(idMsb, idLsb, partition, newLogStart, TransactionTable.SETTLED);
    }

    /**
     * Advances a log start offset. To avoid reading the index, the remaining size is estimated from the fraction of
     * remaining offsets; it is exact if nothing remains.
     *
     * @param lsn the entry's LSN if it may be undone, otherwise {@link TransactionTable#SETTLED}
     */
    public void onLogStart(long idMsb, long idLsb, int partition, long newLogStart, long lsn) {
        int row = partitions.findOrAdd(idMsb, idLsb, partition);
        long old = partitions.logStartOffset(row);
        if (newLogStart <= old) {
            return;
        }
        partitions.setLogStartOffset(row, newLogStart);
        long next = partitions.nextOffset(row);
        if (next < newLogStart) {
            partitions.setNextOffset(row, newLogStart);
        }
        long bytes = partitions.sizeBytes(row);
        long left = next <= newLogStart ? 0 : (long) (bytes * ((double) (next - newLogStart) / (next - old)));
        partitions.addBytes(row, left - bytes);
        transactions.onLogStart(partitions, row, lsn);
    }

    public void onTopicDeleted(long idMsb, long idLsb) {
        partitions.removeTopic(idMsb, idLsb, row -> {
            producers.removePartition(row);
            transactions.removePartition(row);
        });
    }
}
