package io.braid.log.retention;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.index.BatchCursor;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.PartitionIndex;
import io.braid.log.read.LogOffsets;
import io.braid.log.read.PartitionView;
import io.braid.log.read.PartitionViews;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;

/**
 * Records how far retention has deleted the records of a view or scan. Such a reader has one position in the entire log,
 * which cannot be compared with the log start offsets of partitions.
 *
 * <p>An <em>expiry mark</em> is the log-wide offset after the last expired record of one selection. It is stored as the
 * log start offset of an empty partition of {@link #TOPIC}, so it is replicated and recovered with the deletion itself.
 * Used by one thread at a time; blocks.
 */
public final class ExpiryMarks {
    /** No topic id has this high half, "BRAIDEXP". The low half is the row of an {@link ExpiryHistory}. */
    public static final Uuid TOPIC = new Uuid(0x4252414944455850L, 0);

    /** Finds the selections that include a batch. */
    public interface Selections {
        /** Returns the partitions of {@link #TOPIC} that hold their marks. */
        List<Integer> including(Uuid topic, int storedAs, long offset);
    }

    private record Expired(PartitionView partition, BatchLocation batch, long indexedLsn, long lastOffset) {
        boolean follows(Expired other) throws IOException {
            if (indexedLsn >= 0 || other.indexedLsn >= 0) {
                return lsn() > other.lsn();
            }
            return batch.segment() == other.batch.segment()
                    ? batch.position() > other.batch.position()
                    : batch.segment() > other.batch.segment();
        }

        long lsn() throws IOException {
            try {
                return indexedLsn >= 0
                        ? indexedLsn
                        : partition.lsnOf(batch.baseOffset()).orElse(0);
            } catch (CorruptBatchException e) {
                return 0; // Retention must still delete the batch.
            }
        }
    }

    private final PartitionViews views;
    private final LogOffsets offsets;
    private final Selections selections;
    private final Map<Integer, Expired> last = new TreeMap<>();

    /** The histories that this check has changed since its snapshot. */
    private final Map<Integer, ExpiryHistory> histories = new TreeMap<>();

    ExpiryMarks(PartitionViews views, LogOffsets offsets, Selections selections) {
        this.views = views;
        this.offsets = offsets;
        this.selections = selections;
    }

    /** Returns the marks for log start offsets that no retention check of this log has chosen. */
    public static List<LogStartAdvance> of(
            List<LogStartAdvance> deletions, PartitionRetention.View log, Selections selections) throws IOException {
        ExpiryMarks marks = new ExpiryMarks(log.views(), log.offsets(), selections);
        List<LogStartAdvance> found = new ArrayList<>();
        try (TableReader partitions = log.tables().reader()) {
            for (LogStartAdvance one : deletions) {
                PartitionState state = partitions.find(one.topicIdMsb(), one.topicIdLsb(), one.partition());
                if (state != null && state.logStartOffset() < Math.min(one.newLogStart(), state.nextOffset())) {
                    marks.add(state, log.index().of(state), Math.min(one.newLogStart(), state.nextOffset()));
                }
            }
            marks.drainTo(found, partitions);
        }
        return found;
    }

    /** Returns marks at the log's end, which cover deletions whose records cannot be located. Does not block. */
    public static List<LogStartAdvance> at(long logEnd, List<LogStartAdvance> deletions, Selections selections) {
        Set<Integer> keys = new TreeSet<>();
        for (LogStartAdvance one : deletions) {
            Uuid topic = new Uuid(one.topicIdMsb(), one.topicIdLsb());
            keys.addAll(selections.including(topic, one.partition(), one.newLogStart() - 1));
        }
        return keys.stream()
                .map(key -> new LogStartAdvance(TOPIC.getMostSignificantBits(), 0, key, logEnd))
                .toList();
    }

    public static boolean isMark(LogStartAdvance advance) {
        return advance.topicIdMsb() == TOPIC.getMostSignificantBits();
    }

    public static boolean isReserved(Uuid topic) {
        return topic.getMostSignificantBits() == TOPIC.getMostSignificantBits();
    }

    /** Notes that a partition's records below an offset have expired. */
    void add(PartitionState state, PartitionIndex index, long newLogStart) throws IOException {
        if (selections
                .including(state.topicId(), state.partition(), newLogStart - 1)
                .isEmpty()) {
            return;
        }
        Expired expired = lastBelow(state, index, newLogStart);
        if (expired == null) {
            return;
        }
        for (int key : selections.including(state.topicId(), state.partition(), expired.lastOffset())) {
            if (!last.containsKey(key) || expired.follows(last.get(key))) {
                last.put(key, expired);
            }
        }
    }

    /** Returns the log-wide offset after a partition's last record below an offset, or 0 if it has none. */
    long logOffsetBelow(PartitionState state, PartitionIndex index, long offset) throws IOException {
        Expired found = lastBelow(state, index, offset);
        return found == null ? 0 : endOf(found);
    }

    /** Returns null if the partition has no record below the offset. */
    private Expired lastBelow(PartitionState state, PartitionIndex index, long offset) throws IOException {
        PartitionView partition = views.of(state);
        BatchLocation batch =
                partition.lastRecordsBelow(offset, state.aborted()).orElse(null);
        if (batch == null) {
            return null;
        }
        BatchCursor row = index.from(batch.baseOffset());
        return new Expired(partition, batch, row.next() ? row.lsn() : -1, Math.min(batch.lastOffset(), offset - 1));
    }

    private long endOf(Expired expired) throws IOException {
        return offsets.of(expired.lsn())
                + expired.lastOffset()
                - expired.batch().baseOffset()
                + 1;
    }

    /** Adds the marks since the last call. Only these batches need an LSN, which may cost a read from the disk. */
    void drainTo(List<LogStartAdvance> advances, TableReader partitions) throws IOException {
        for (Map.Entry<Integer, Expired> mark : last.entrySet()) {
            long end = endOf(mark.getValue());
            int key = mark.getKey();
            ExpiryHistory history = histories.get(key);
            if (history == null) {
                history = new ExpiryHistory(row -> {
                    PartitionState state = partitions.find(TOPIC.getMostSignificantBits(), row, key);
                    return state == null ? 0 : state.logStartOffset();
                });
                histories.put(key, history);
            }
            history.add(end);
            history.addTo(advances, key);
        }
        last.clear();
    }
}
