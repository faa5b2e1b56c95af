package io.braid.broker.http.record;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Merges the records of several partitions by timestamp. A record is emitted once every other partition has a buffered
 * record or has reached its end. Used by one thread at a time.
 */
final class RecordMerge {
    private static final Comparator<StoredRecord> BY_TIME =
            Comparator.comparingLong(StoredRecord::timestampMs).thenComparingInt(StoredRecord::partition);

    /** The buffered records and scan position of one partition. */
    private static final class PartitionBuffer {
        final ArrayDeque<StoredRecord> waiting = new ArrayDeque<>();
        long scannedTo;
        final long end;

        PartitionBuffer(long from, long end) {
            this.scannedTo = from;
            this.end = end;
        }

        boolean atEnd() {
            return scannedTo >= end;
        }
    }

    private final Map<Integer, PartitionBuffer> buffers = new TreeMap<>();
    private long heldBytes;

    /**
     * @param from the start offset of each partition
     * @param ends the offset at which this read stops in each partition
     */
    RecordMerge(Map<Integer, Long> from, Map<Integer, Long> ends) {
        from.forEach((partition, offset) -> buffers.put(partition, new PartitionBuffer(offset, ends.get(partition))));
    }

    /** Returns the fetch offset of each partition that has no buffered record and has not reached its end. */
    Map<Integer, Long> wanted() {
        Map<Integer, Long> wanted = new TreeMap<>();
        buffers.forEach((partition, lane) -> {
            if (lane.waiting.isEmpty() && !lane.atEnd()) {
                wanted.put(partition, lane.scannedTo);
            }
        });
        return wanted;
    }

    /** Returns whether {@link #wanted} has a partition. */
    boolean wantsMore() {
        for (PartitionBuffer lane : buffers.values()) {
            if (lane.waiting.isEmpty() && !lane.atEnd()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of buffered records of a partition. */
    int waiting(int partition) {
        return buffers.get(partition).waiting.size();
    }

    /** Returns the heap size of all buffered records. */
    long heldBytes() {
        return heldBytes;
    }

    void add(StoredRecord record) {
        buffers.get(record.partition()).waiting.add(record);
        heldBytes += record.heldBytes();
    }

    /** Records that a partition has been scanned up to an offset. */
    void markScanned(int partition, long next) {
        PartitionBuffer lane = buffers.get(partition);
        lane.scannedTo = Math.max(lane.scannedTo, next);
    }

    /** Removes and returns the buffered record with the earliest timestamp. */
    Optional<StoredRecord> poll() {
        PartitionBuffer first = null;
        for (PartitionBuffer lane : buffers.values()) {
            if (!lane.waiting.isEmpty()
                    && (first == null || BY_TIME.compare(lane.waiting.element(), first.waiting.element()) < 0)) {
                first = lane;
            }
        }
        if (first == null) {
            return Optional.empty();
        }
        StoredRecord record = first.waiting.remove();
        heldBytes -= record.heldBytes();
        return Optional.of(record);
    }

    /** Returns the offset at which to resume in each partition. */
    Map<Integer, Long> positions() {
        Map<Integer, Long> positions = new TreeMap<>();
        buffers.forEach((partition, lane) -> positions.put(
                partition,
                lane.waiting.isEmpty() ? lane.scannedTo : lane.waiting.element().offset()));
        return positions;
    }

    /** Returns whether all records have been emitted. */
    boolean atEnd() {
        return buffers.values().stream().allMatch(lane -> lane.atEnd() && lane.waiting.isEmpty());
    }
}
