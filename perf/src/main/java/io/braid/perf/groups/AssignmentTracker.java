package io.braid.perf.groups;

import io.braid.perf.measure.Wait;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** The assignment of one topic's partitions, as reported by the members. Thread-safe. */
final class AssignmentTracker {
    private final int partitions;
    private final Map<Integer, BitSet> shares = new HashMap<>();

    AssignmentTracker(int partitions) {
        this.partitions = partitions;
    }

    /** Adds a member with an empty assignment. */
    synchronized void enter(int member) {
        shares.put(member, new BitSet());
    }

    synchronized void add(int member, Collection<Integer> gained) {
        gained.forEach(shares.get(member)::set);
    }

    synchronized void remove(int member, Collection<Integer> lost) {
        lost.forEach(shares.get(member)::clear);
    }

    /** Removes a member and its assignment. */
    synchronized void leave(int member) {
        shares.remove(member);
    }

    /** Whether each partition has exactly one owner and, given enough partitions, every member owns some. */
    synchronized boolean settled() {
        BitSet taken = new BitSet(partitions);
        for (BitSet share : shares.values()) {
            if (taken.intersects(share) || (share.isEmpty() && partitions >= shares.size())) {
                return false;
            }
            taken.or(share);
        }
        return taken.cardinality() == partitions;
    }

    /** Waits until the assignment is {@link #settled}. Returns false on timeout. */
    boolean awaitSettled(long limitMs) {
        return Wait.until(Duration.ofMillis(limitMs), 1, this::settled);
    }
}
