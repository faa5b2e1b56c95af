package io.braid.broker.http.record.read;

import io.braid.broker.http.record.format.StoredRecord;
import io.braid.protocol.cursor.PartitionMap;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Merges the records of several partitions by timestamp. A record is emitted once every other partition has a buffered
 * record or has reached its end. Used by one thread at a time.
 */
final class RecordMerge {
    /** The estimated heap size of a partition without records. */
    static final int PARTITION_BYTES = 400;

    /** The buffered records and scan position of one partition. */
    private static final class PartitionBuffer implements Comparable<PartitionBuffer> {
        final int partition;
        final ArrayDeque<StoredRecord> waiting = new ArrayDeque<>();
        long firstMs;
        long bytes;
        long scannedTo;
        long end;

        PartitionBuffer(int partition, long from) {
            this.partition = partition;
            this.scannedTo = from;
            this.end = from;
        }

        boolean atEnd() {
            return scannedTo >= end;
        }

        @Override
        public int compareTo(PartitionBuffer other) {
            return firstMs == other.firstMs
                    ? Integer.compare(partition, other.partition)
                    : Long.compare(firstMs, other.firstMs);
        }
    }

    private final Map<Integer, PartitionBuffer> buffers;
    private final PriorityQueue<PartitionBuffer> filled = new PriorityQueue<>();
    private final Map<Integer, Long> wanted = new TreeMap<>();
    private long heldBytes;

    /**
     * @param from the start offset of each partition
     * @param ends the offset at which this read stops in each partition
     */
    RecordMerge(Map<Integer, Long> from, Map<Integer, Long> ends) {
        PartitionMap.Builder<PartitionBuffer> lanes = new PartitionMap.Builder<>(from.size());
        from.forEach((partition, offset) -> lanes.put(partition, new PartitionBuffer(partition, offset)));
        buffers = lanes.build();
        buffers.forEach((partition, lane) -> extend(partition, ends.get(partition)));
    }

    /** Moves the offset at which the read stops in a partition. */
    void extend(int partition, long end) {
        PartitionBuffer lane = buffers.get(partition);
        lane.end = end;
        updateWanted(lane);
    }

    /** Returns the last known end of the partitions that pass a test or have no buffered record. */
    Map<Integer, Long> ends(IntPredicate selected) {
        PartitionMap.Builder<Long> ends = new PartitionMap.Builder<>(0);
        for (PartitionBuffer lane : buffers.values()) {
            if (lane.waiting.isEmpty() || selected.test(lane.partition)) {
                ends.put(lane.partition, Math.max(lane.end, lane.scannedTo));
            }
        }
        return ends.build();
    }

    private void updateWanted(PartitionBuffer lane) {
        if (lane.waiting.isEmpty() && !lane.atEnd()) {
            wanted.put(lane.partition, lane.scannedTo);
        } else {
            wanted.remove(lane.partition);
        }
    }

    /** Returns the fetch offset of each partition that has no buffered record and has not reached its end. */
    Map<Integer, Long> wanted() {
        return new TreeMap<>(wanted);
    }

    /** Like {@link #wanted}, followed by up to {@code more} partitions whose buffered records are smaller than {@code lowBytes}. */
    Map<Integer, Long> wantedOrLow(long lowBytes, int more) {
        Map<Integer, Long> offsets = new LinkedHashMap<>(wanted);
        filled.stream()
                .filter(lane -> lane.bytes < lowBytes && !lane.atEnd())
                .sorted(Comparator.comparingLong(lane -> lane.bytes))
                .limit(more)
                .forEach(lane -> offsets.put(lane.partition, lane.scannedTo));
        return offsets;
    }

    /** Returns whether {@link #wanted} has a partition. */
    boolean wantsMore() {
        return !wanted.isEmpty();
    }

    /** Returns the number of partitions with records that have not been emitted. */
    int unfinished() {
        return filled.size() + wanted.size();
    }

    /** Returns the number of buffered records of a partition. */
    int waiting(int partition) {
        return buffers.get(partition).waiting.size();
    }

    /** Returns the heap size of a partition's buffered records. */
    long heldBytes(int partition) {
        return buffers.get(partition).bytes;
    }

    /** Returns the heap size of all buffered records. */
    long heldBytes() {
        return heldBytes;
    }

    void add(StoredRecord record) {
        PartitionBuffer lane = buffers.get(record.partition());
        lane.waiting.add(record);
        count(lane, record.heldBytes());
        if (lane.waiting.size() == 1) {
            onFirstChanged(lane);
        }
    }

    private void count(PartitionBuffer lane, int bytes) {
        lane.bytes += bytes;
        heldBytes += bytes;
    }

    private void onFirstChanged(PartitionBuffer lane) {
        if (!lane.waiting.isEmpty()) {
            lane.firstMs = lane.waiting.element().timestampMs();
            filled.add(lane);
        }
        updateWanted(lane);
    }

    /** Records that a partition has been scanned up to an offset. */
    void markScanned(int partition, long next) {
        PartitionBuffer lane = buffers.get(partition);
        lane.scannedTo = Math.max(lane.scannedTo, next);
        updateWanted(lane);
    }

    /** Removes and returns the buffered record with the earliest timestamp. */
    Optional<StoredRecord> poll() {
        PartitionBuffer first = filled.poll();
        if (first == null) {
            return Optional.empty();
        }
        StoredRecord record = first.waiting.remove();
        count(first, -record.heldBytes());
        onFirstChanged(first);
        return Optional.of(record);
    }

    /** Returns the offset at which to resume in each partition. */
    Map<Integer, Long> positions() {
        PartitionMap.Builder<Long> positions = new PartitionMap.Builder<>(buffers.size());
        buffers.forEach((partition, lane) -> positions.put(
                partition,
                lane.waiting.isEmpty() ? lane.scannedTo : lane.waiting.element().offset()));
        return positions.build();
    }

    /** Returns whether all records have been emitted. */
    boolean atEnd() {
        return unfinished() == 0;
    }
}
