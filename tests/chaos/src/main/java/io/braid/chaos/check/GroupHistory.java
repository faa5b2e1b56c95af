package io.braid.chaos.check;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The commits and reads of one group in one partition. */
final class GroupHistory {
    /** Maps an acknowledgment time to the highest offset committed up to that time. */
    private final TreeMap<Long, Long> acknowledged = new TreeMap<>();

    private final Set<Long> indeterminate = new HashSet<>();
    private long highestRead = -1;

    void acknowledged(long atMs, long offset) {
        Map.Entry<Long, Long> before = acknowledged.floorEntry(atMs);
        if (before == null || before.getValue() < offset) {
            acknowledged.put(atMs, offset);
            acknowledged.tailMap(atMs, false).values().removeIf(later -> later <= offset);
        }
    }

    /** Records a commit whose outcome and time are unknown. */
    void indeterminate(long offset) {
        indeterminate.add(offset);
    }

    void read(long offset) {
        highestRead = Math.max(highestRead, offset);
    }

    long highestRead() {
        return highestRead;
    }

    /**
     * Returns the committed offset that was lost if a member assigned at {@code atMs} started at {@code offset}, or -1
     * if that start is valid.
     */
    long lostCommit(long atMs, long offset) {
        Map.Entry<Long, Long> known = acknowledged.lowerEntry(atMs);
        return known == null || offset >= known.getValue() || indeterminate.contains(offset) ? -1 : known.getValue();
    }
}
