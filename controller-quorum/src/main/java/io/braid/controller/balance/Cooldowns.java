package io.braid.controller.balance;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/** Remembers recent moves, so that the balancer neither undoes them nor exceeds its copy rate. Owned by one thread. */
final class Cooldowns {
    /** Something that must stay in place. */
    sealed interface Subject {}

    record Shard(int shardId) implements Subject {}

    record Leadership(int shardId) implements Subject {}

    record Replica(int shardId, int brokerId) implements Subject {}

    record Partition(Uuid topicId, int partition) implements Subject {}

    /** Bounds the memory for large reassignments. The oldest entries are dropped first. */
    private static final int MAX_SUBJECTS = 100_000;

    private final Map<Subject, Long> untilMs = new LinkedHashMap<>();
    /** The time by which each broker would have finished its copies at the permitted rate. */
    private final Map<Integer, Long> paidMs = new HashMap<>();

    Cooldowns copy() {
        Cooldowns copy = new Cooldowns();
        copy.untilMs.putAll(untilMs);
        copy.paidMs.putAll(paidMs);
        return copy;
    }

    void hold(Subject subject, long endMs) {
        untilMs.merge(subject, endMs, Math::max);
        if (untilMs.size() > MAX_SUBJECTS) {
            untilMs.remove(untilMs.keySet().iterator().next());
        }
    }

    boolean holds(Subject subject) {
        return untilMs.containsKey(subject);
    }

    void charge(int brokerId, long durationMs, long nowMs) {
        paidMs.put(brokerId, paidMs.getOrDefault(brokerId, nowMs) + durationMs);
    }

    boolean isPaidBy(int brokerId, long timeMs) {
        return paidMs.getOrDefault(brokerId, timeMs) <= timeMs;
    }

    void expire(long nowMs) {
        untilMs.values().removeIf(endMs -> endMs <= nowMs);
        paidMs.values().removeIf(endMs -> endMs <= nowMs);
    }
}
