package io.braid.log;

import io.braid.log.table.CopyState;
import io.braid.log.table.LogTables;
import io.braid.log.table.StreamState;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.stream.StreamChange;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/**
 * Records the table changes made by uncommitted entries, so that a truncation can revert them without replaying the
 * log. A ring buffer holds one fixed-size record per entry, or per
 * partition of an entry with several log start offsets. When it is full, the oldest records are dropped, and a
 * truncation that needs them replays the log instead. Owned by the shard thread.
 */
final class UndoLog {
    /** The maximum number of records; they take 7 MB. */
    static final int MAX_ENTRIES = 1 << 16;

    /** The limit for the earlier states of streams, which share most of their estimated memory. */
    private static final long MAX_STREAM_BYTES = 8 << 20;

    private static final int INITIAL_ENTRIES = 16;

    /** An empty ring is shrunk only if its capacity exceeds this number of entries. */
    private static final int KEPT_ENTRIES = 1024;

    private static final int NONE = -1;

    // Indexes of the longs in a record.
    private static final int TYPE_AND_PARTITION = 0;
    private static final int ID_MSB = 1;
    private static final int ID_LSB = 2;
    /** The end position of the previous entry in the segment, or 0 for a segment's first entry. */
    private static final int END_POSITION = 3;

    private static final int NEXT_OFFSET = 4;
    private static final int SIZE_BYTES = 5;
    private static final int LOG_START = 6; // log start entries only
    private static final int NEWEST = 6; // batches only: segment and row
    private static final int PRODUCER_ID = 7;
    private static final int LAST_OFFSET = 8;
    private static final int TIMESTAMP = 9;
    private static final int SEQUENCE_AND_DELTA = 10;
    private static final int PRODUCER_EPOCH = 11; // with the first sequence, or NO_PRODUCER
    // A copy's record has its CopyState in place of the producer.
    private static final int COPIED_END = 7;
    private static final int EPOCH_AND_CRC = 8;
    private static final int SYNCED = 10;
    private static final int FAULT = 11;

    private static final int LSN = 12;
    private static final int LONGS = 13;

    private static final long NO_PRODUCER = Long.MIN_VALUE;

    private static final Change[] CHANGES = Change.values();

    /** The layout of a record. */
    private enum Change {
        BATCH,
        COPY,
        LOG_START,
        TOPIC_DELETED,
        /** An entry that {@link LogTables#truncate} reverts by its LSN. */
        MARK
    }

    private long[] ring = new long[INITIAL_ENTRIES * LONGS];
    private int capacity = INITIAL_ENTRIES;
    /** Sequence numbers of the oldest and the next record. Unlike LSNs, they have no gaps. */
    private long first;

    private long next;
    private long nextLsn;
    /** The LSN of the last dropped record. Its entry cannot be undone, even if it has further records. */
    private long droppedLsn = NONE;
    /** Deleted topics by the LSN of their deletion. */
    private final Map<Long, DeletedTopic> deleted = new HashMap<>();

    /** The earlier states of streams, by the LSN of the entry that may have changed them. */
    private final Map<Long, StreamState> streams = new HashMap<>();

    private long streamBytes;

    /** Removes all records and sets the LSN of the next entry. */
    void clear(long lsn) {
        first = next;
        droppedLsn = NONE;
        nextLsn = lsn;
        deleted.clear();
        streams.clear();
        streamBytes = 0;
    }

    /** Drops the records below {@code lsn}, which can no longer be undone. */
    void onCommitted(long lsn) {
        if (lsn >= nextLsn) {
            clear(nextLsn);
        }
        while (first < next && lsn(first) < lsn) {
            removeFirst();
        }
        if (first == next && capacity > KEPT_ENTRIES) {
            capacity = INITIAL_ENTRIES;
            ring = new long[capacity * LONGS];
        }
    }

    /** Returns whether the entries starting at {@code lsn} can be undone. */
    boolean reaches(long lsn) {
        return first < next && lsn >= lsn(first) && lsn > droppedLsn && lsn < nextLsn;
    }

    /** Records a batch that is about to be applied. */
    void onBatch(long lsn, long endPosition, LogTables tables, int row, ByteBuffer batches, int batch) {
        long producerId = BatchHeader.producerId(batches, batch);
        int producer = producerId < 0 ? NONE : tables.producers.find(row, producerId);
        int at = add(lsn, Change.BATCH, endPosition);
        key(at, tables, row);
        ring[at + NEWEST] =
                DeletedTopic.pack(tables.partitions.newestSegment(row), tables.partitions.newestActiveRow(row));
        if (StreamChange.isFlagged(batches, batch)) {
            saveStream(lsn, tables.partitions.stream(row));
        }
        ring[at + PRODUCER_ID] = producerId;
        ring[at + PRODUCER_EPOCH] = producer == NONE
                ? NO_PRODUCER
                : DeletedTopic.pack(tables.producers.firstSequence(producer), tables.producers.epoch(producer));
        if (producer != NONE) {
            ring[at + LAST_OFFSET] = tables.producers.lastOffset(producer);
            ring[at + TIMESTAMP] = tables.producers.timestampMs(producer);
            ring[at + SEQUENCE_AND_DELTA] = DeletedTopic.pack(
                    tables.producers.lastSequence(producer), tables.producers.lastOffsetDelta(producer));
        }
    }

    /** Records a copied batch or a copy's note that is about to be applied. */
    void onCopy(long lsn, long endPosition, LogTables tables, int row) {
        int at = add(lsn, Change.COPY, endPosition);
        key(at, tables, row);
        ring[at + NEWEST] =
                DeletedTopic.pack(tables.partitions.newestSegment(row), tables.partitions.newestActiveRow(row));
        CopyState copy = tables.partitions.copy(row);
        ring[at + COPIED_END] = copy.endOffset();
        ring[at + EPOCH_AND_CRC] = DeletedTopic.pack(copy.sourceEpoch(), copy.lastCrc());
        ring[at + TIMESTAMP] = copy.lastTimestampMs();
        ring[at + SYNCED] = copy.syncedMs();
        ring[at + FAULT] = copy.fault();
        if (!tables.partitions.stream(row).isNone()) {
            saveStream(lsn, tables.partitions.stream(row));
        }
    }

    private void saveStream(long lsn, StreamState state) {
        streams.put(lsn, state);
        streamBytes += state.heapBytes();
        while (streamBytes > MAX_STREAM_BYTES) {
            removeFirst();
        }
    }

    private StreamState takeStream(long lsn, StreamState ifAbsent) {
        StreamState saved = streams.isEmpty() ? null : streams.remove(lsn);
        if (saved == null) {
            return ifAbsent;
        }
        streamBytes -= saved.heapBytes();
        return saved;
    }

    /** Records a log start entry that is about to be applied. */
    void onLogStart(long lsn, long endPosition, LogTables tables, int row) {
        int at = add(lsn, Change.LOG_START, endPosition);
        key(at, tables, row);
        ring[at + LOG_START] = tables.partitions.logStartOffset(row);
    }

    /** Deletes a topic from the tables and records the deletion. */
    void deleteTopic(long lsn, long endPosition, LogTables tables, long idMsb, long idLsb) {
        add(lsn, Change.TOPIC_DELETED, endPosition);
        deleted.put(lsn, DeletedTopic.delete(tables, idMsb, idLsb));
    }

    /** Records an entry that changes no partition. */
    void onMark(long lsn, long endPosition) {
        add(lsn, Change.MARK, endPosition);
    }

    private void key(int at, LogTables tables, int row) {
        ring[at + TYPE_AND_PARTITION] |= Integer.toUnsignedLong(tables.partitions.partition(row)) << 8;
        ring[at + ID_MSB] = tables.partitions.topicIdMsb(row);
        ring[at + ID_LSB] = tables.partitions.topicIdLsb(row);
        ring[at + NEXT_OFFSET] = tables.partitions.nextOffset(row);
        ring[at + SIZE_BYTES] = tables.partitions.sizeBytes(row);
    }

    @SuppressWarnings("EnumOrdinal") // The ring is never stored.
    private int add(long lsn, Change change, long endPosition) {
        if (lsn != nextLsn) {
            clear(lsn);
        }
        if (next - first == capacity) {
            if (capacity == MAX_ENTRIES) {
                removeFirst();
            } else {
                grow();
            }
        }
        int at = at(next++);
        ring[at + TYPE_AND_PARTITION] = change.ordinal();
        ring[at + END_POSITION] = endPosition;
        ring[at + LSN] = lsn;
        return at;
    }

    /** Called after the last recorded entry has been applied. */
    void onApplied(long followingLsn) {
        nextLsn = followingLsn;
    }

    private void removeFirst() {
        if (!deleted.isEmpty()) {
            deleted.remove(lsn(first));
        }
        droppedLsn = lsn(first);
        takeStream(droppedLsn, StreamState.NONE);
        first++;
    }

    private long lsn(long number) {
        return ring[at(number) + LSN];
    }

    private int at(long number) {
        return (int) (number & (capacity - 1)) * LONGS;
    }

    private void grow() {
        long[] old = ring;
        int mask = capacity - 1;
        capacity *= 2;
        ring = new long[capacity * LONGS];
        for (long number = first; number < next; number++) {
            System.arraycopy(old, (int) (number & mask) * LONGS, ring, at(number), LONGS);
        }
    }

    /**
     * Undoes the entries starting at {@code lsn}, newest first.
     *
     * @return the end position of the preceding entry in the segment that holds {@code lsn}, or 0 if {@code lsn} is
     *     the segment's first entry
     */
    long undo(long lsn, LogTables tables) {
        while (next > first && lsn(next - 1) >= lsn) {
            next--;
            undo(at(next), tables);
        }
        nextLsn = lsn;
        tables.truncate(lsn);
        return ring[at(next) + END_POSITION];
    }

    private void undo(int at, LogTables tables) {
        switch (CHANGES[(byte) ring[at + TYPE_AND_PARTITION]]) {
            case BATCH -> {
                int row = undoSize(at, tables);
                undoProducer(at, tables, row);
                tables.partitions.setStream(row, takeStream(ring[at + LSN], tables.partitions.stream(row)));
                undoAppend(at, tables, row);
            }
            case COPY -> {
                int row = undoSize(at, tables);
                tables.partitions.setCopy(row, copyAt(at));
                tables.partitions.setStream(row, takeStream(ring[at + LSN], StreamState.NONE));
                undoAppend(at, tables, row);
            }
            case LOG_START -> tables.partitions.setLogStartOffset(undoSize(at, tables), ring[at + LOG_START]);
            case TOPIC_DELETED -> deleted.remove(ring[at + LSN]).restore(tables);
            case MARK -> {}
        }
    }

    /** Restores a partition's log end offset and size, and returns its row. */
    private int undoSize(int at, LogTables tables) {
        int partition = (int) (ring[at + TYPE_AND_PARTITION] >>> 8);
        int row = tables.partitions.findOrAdd(ring[at + ID_MSB], ring[at + ID_LSB], partition);
        tables.partitions.setNextOffset(row, ring[at + NEXT_OFFSET]);
        tables.partitions.addBytes(row, ring[at + SIZE_BYTES] - tables.partitions.sizeBytes(row));
        return row;
    }

    private void undoAppend(int at, LogTables tables, int row) {
        tables.partitions.setNewest(row, (int) (ring[at + NEWEST] >> 32), (int) ring[at + NEWEST]);
        tables.transactions.undo(row, ring[at + NEXT_OFFSET], ring[at + LSN]);
    }

    private CopyState copyAt(int at) {
        return new CopyState(
                ring[at + COPIED_END],
                (int) (ring[at + EPOCH_AND_CRC] >> 32),
                (int) ring[at + EPOCH_AND_CRC],
                ring[at + TIMESTAMP],
                ring[at + SYNCED],
                (byte) ring[at + FAULT]);
    }

    private void undoProducer(int at, LogTables tables, int row) {
        long producerId = ring[at + PRODUCER_ID];
        if (producerId < 0) {
            return;
        }
        if (ring[at + PRODUCER_EPOCH] == NO_PRODUCER) {
            tables.producers.remove(row, producerId);
        } else {
            int producer = tables.producers.put(
                    row,
                    producerId,
                    (short) ring[at + PRODUCER_EPOCH],
                    (int) (ring[at + SEQUENCE_AND_DELTA] >> 32),
                    ring[at + LAST_OFFSET],
                    (int) ring[at + SEQUENCE_AND_DELTA],
                    ring[at + TIMESTAMP]);
            tables.producers.setFirstSequence(producer, (int) (ring[at + PRODUCER_EPOCH] >> 32));
        }
    }
}
