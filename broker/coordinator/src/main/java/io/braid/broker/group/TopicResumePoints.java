package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePoint;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** A group's resume points for one topic, indexed by partition. They never overlap. Owned by the core's thread. */
public final class TopicResumePoints {
    /** A point and the member whose commits leave it valid. Compared by identity. */
    public static final class Owned {
        // Estimated heap bytes. The first includes the maps of a group that has no other point.
        private static final int POINT_BYTES = 720;
        private static final int INDEXED_RANGE_BYTES = 64;
        private static final int POSITION_BYTES = 40;

        public final ResumePoint point;
        public final String memberId;

        /** Whether the owner has committed an offset that may be beyond the fences. */
        public boolean advanced;

        public Owned(ResumePoint point, String memberId) {
            this.point = point;
            this.memberId = memberId;
        }

        long bytes() {
            return POINT_BYTES
                    + CoordinatorFootprint.of(memberId)
                    + point.namedExceptions().bytes()
                    + (long) INDEXED_RANGE_BYTES * point.partitions().rangeCount()
                    + (long) POSITION_BYTES
                            * (point.positions().size() + point.fences().size())
                    + 2L * Integer.BYTES * point.exceptions().rangeCount();
        }
    }

    /** Has an entry for the first partition of each range of each point. */
    private final NavigableMap<Integer, Owned> byStart = new TreeMap<>();

    boolean isEmpty() {
        return byStart.isEmpty();
    }

    void add(Owned owned) {
        int[] bounds = owned.point.partitions().bounds();
        for (int i = 0; i < bounds.length; i += 2) {
            byStart.put(bounds[i], owned);
        }
    }

    void remove(Owned owned) {
        int[] bounds = owned.point.partitions().bounds();
        for (int i = 0; i < bounds.length; i += 2) {
            byStart.remove(bounds[i]);
        }
    }

    /** Returns the point that covers a partition, or null. */
    Owned covering(int partition) {
        Map.Entry<Integer, Owned> floor = byStart.floorEntry(partition);
        return floor != null && floor.getValue().point.partitions().contains(partition) ? floor.getValue() : null;
    }

    /** Returns the points that cover any of the partitions, as a copy. */
    Set<Owned> overlapping(RangeSet partitions) {
        Set<Owned> found = new LinkedHashSet<>();
        int[] bounds = partitions.bounds();
        for (int i = 0; i < bounds.length; i += 2) {
            Owned first = covering(bounds[i]);
            if (first != null) {
                found.add(first);
            }
            found.addAll(byStart.subMap(bounds[i], bounds[i + 1]).values());
        }
        return found;
    }
}
