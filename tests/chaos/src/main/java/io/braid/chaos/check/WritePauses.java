package io.braid.chaos.check;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Tracks the longest time without an acknowledgment for each partition under load. Pauses before the first fault are
 * reported separately, because clients and nodes are still warming up.
 */
final class WritePauses {
    private final Map<Integer, Long> lastAckMs = new TreeMap<>();
    private final Map<Integer, Long> lastSendMs = new TreeMap<>();
    private final Map<Integer, Pause> longest = new TreeMap<>();
    private long calmMs = -1;

    /**
     * A gap between two acknowledgments, or between the last acknowledgment and the last send.
     *
     * @param fromMs the start of the gap, relative to the start of the run
     */
    record Pause(long fromMs, long ms) {}

    void sent(int partition, long atMs) {
        lastSendMs.merge(partition, atMs, Math::max);
    }

    void acknowledged(int partition, long atMs) {
        Long before = lastAckMs.get(partition);
        if (before != null) {
            offer(partition, before, atMs);
        }
        lastAckMs.merge(partition, atMs, Math::max);
    }

    /** Notes a fault. The first fault ends the warm-up. */
    void fault() {
        if (calmMs < 0) {
            calmMs = longest.values().stream().mapToLong(Pause::ms).max().orElse(0);
            longest.clear();
        }
    }

    /** The longest pause of any partition before the first fault, or 0 if there was no fault. */
    long calmMs() {
        return Math.max(0, calmMs);
    }

    /** Returns a figure of the longest pause of each partition that acknowledged a write. */
    Map<Integer, Long> longest(Function<Pause, Long> figure) {
        lastAckMs.forEach((partition, ackMs) -> offer(partition, ackMs, lastSendMs.getOrDefault(partition, ackMs)));
        return longest.keySet().stream().collect(Collectors.toMap(key -> key, key -> figure.apply(longest.get(key))));
    }

    private void offer(int partition, long fromMs, long toMs) {
        Pause pause = new Pause(fromMs, Math.max(0, toMs - fromMs));
        longest.merge(partition, pause, (a, b) -> b.ms() > a.ms() ? b : a);
    }
}
