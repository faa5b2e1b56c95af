package io.braid.broker.http.record;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Puts the records of several partitions in the order of their time, as far as is known: one is given out once each other partition has shown its next, or
 * its end. Used by one thread at a time.
 */
final class RecordMerge {
    private static final Comparator<StoredRecord> BY_TIME =
            Comparator.comparingLong(StoredRecord::timestampMs).thenComparingInt(StoredRecord::partition);

    /** One partition. */
    private static final class Lane {
        final ArrayDeque<StoredRecord> waiting = new ArrayDeque<>();
        long looked;
        final long end;

        Lane(long from, long end) {
            this.looked = from;
            this.end = end;
        }

        boolean atEnd() {
            return looked >= end;
        }
    }

    private final Map<Integer, Lane> lanes = new TreeMap<>();
    private long heldBytes;

    /**
     * Begins.
     *
     * @param from where to begin, by partition
     * @param ends where each ends, as far as this reading is concerned
     */
    RecordMerge(Map<Integer, Long> from, Map<Integer, Long> ends) {
        from.forEach((partition, offset) -> lanes.put(partition, new Lane(offset, ends.get(partition))));
    }

    /** Partitions of which more has to be seen, with the offsets where that is; none when all have ended or have something waiting. */
    Map<Integer, Long> wanted() {
        Map<Integer, Long> wanted = new TreeMap<>();
        lanes.forEach((partition, lane) -> {
            if (lane.waiting.isEmpty() && !lane.atEnd()) {
                wanted.put(partition, lane.looked);
            }
        });
        return wanted;
    }

    /** Records of a partition that wait. */
    int waiting(int partition) {
        return lanes.get(partition).waiting.size();
    }

    /** What all waiting records take in memory. */
    long heldBytes() {
        return heldBytes;
    }

    void add(StoredRecord record) {
        lanes.get(record.partition()).waiting.add(record);
        heldBytes += record.heldBytes();
    }

    /** A partition was looked at up to an offset. */
    void looked(int partition, long next) {
        Lane lane = lanes.get(partition);
        lane.looked = Math.max(lane.looked, next);
    }

    /** Takes the earliest that waits. */
    Optional<StoredRecord> poll() {
        Optional<Lane> first = lanes.values().stream()
                .filter(lane -> !lane.waiting.isEmpty())
                .min(Comparator.comparing(lane -> lane.waiting.element(), BY_TIME));
        return first.map(lane -> {
            StoredRecord record = lane.waiting.remove();
            heldBytes -= record.heldBytes();
            return record;
        });
    }

    /** Where to go on, by partition. */
    Map<Integer, Long> positions() {
        Map<Integer, Long> positions = new TreeMap<>();
        lanes.forEach((partition, lane) -> positions.put(
                partition,
                lane.waiting.isEmpty() ? lane.looked : lane.waiting.element().offset()));
        return positions;
    }

    /** Whether everything was given out. */
    boolean atEnd() {
        return lanes.values().stream().allMatch(lane -> lane.atEnd() && lane.waiting.isEmpty());
    }
}
