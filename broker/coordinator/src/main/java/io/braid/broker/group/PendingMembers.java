package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Member ids that were issued but have not joined yet (KIP-394), with their session expiry. Owned by the group. */
public final class PendingMembers {
    /** The maximum number of pending ids. Further joins fail with GROUP_MAX_SIZE_REACHED. */
    public static final int MAX = 10_000;

    private static final int ENTRY_BYTES = 80;

    private final Map<String, Long> ends = new LinkedHashMap<>();

    private long bytes;

    /** A lower bound on the earliest session expiry. Removing an id does not update it. */
    private long nextMs = Group.NEVER;

    PendingMembers() {}

    /** Returns the estimated heap usage of one id. */
    static long bytesOf(String memberId) {
        return ENTRY_BYTES + CoordinatorFootprint.of(memberId);
    }

    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return ends.isEmpty();
    }

    public boolean isFull() {
        return ends.size() >= MAX;
    }

    public void add(String memberId, long endMs) {
        nextMs = Math.min(nextMs, endMs);
        if (ends.put(memberId, endMs) == null) {
            bytes += bytesOf(memberId);
        }
    }

    /** Removes an id and returns whether it was pending. */
    public boolean remove(String memberId) {
        boolean removed = ends.remove(memberId) != null;
        if (removed) {
            bytes -= bytesOf(memberId);
        }
        return removed;
    }

    /** Removes the ids whose session has expired and returns whether there were any. */
    boolean expire(long nowMs) {
        List<String> expired = new ArrayList<>();
        nextMs = Group.NEVER;
        ends.forEach((memberId, endMs) -> {
            if (endMs <= nowMs) {
                expired.add(memberId);
            } else {
                nextMs = Math.min(nextMs, endMs);
            }
        });
        expired.forEach(this::remove);
        return !expired.isEmpty();
    }

    long nextDeadlineMs() {
        return ends.isEmpty() ? Group.NEVER : nextMs;
    }
}
