package io.braid.broker.logging;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Tells the first of many equal lines from the others, which it counts. Lines are equal when only their numbers differ: a thousand clients
 * that are refused for one reason make one kind. What goes on for long is told of ever less often; after a pause it is new. Knows no clock.
 * Confined to one thread at a time.
 *
 * @param <T> what comes with a line
 */
final class Repetitions<T> {
    /** Of so many kinds at a time; lines of more pass. */
    static final int MAX_KINDS = 1000;

    private static final int KIND_CHARS = 400;
    private static final int LONGEST_INTERVALS = 60;

    private final long intervalMs;
    private final Map<String, Kind<T>> kinds = new HashMap<>();

    /** @param intervalMs after which held back lines are told of first, and which is a pause if nothing comes */
    Repetitions(long intervalMs) {
        this.intervalMs = intervalMs;
    }

    private static final class Kind<T> {
        private long toldMs;
        private long lastMs;
        private int intervals = 1;
        private int count;
        private T last;

        Kind(long nowMs) {
            this.toldMs = nowMs;
            this.lastMs = nowMs;
        }
    }

    /** Lines that were held back: how many, and the last of them. */
    record HeldBack<T>(int count, T last) {}

    /** What a line has in common with those that are equal to it. Any thread: it is most of the work. */
    static String kindOf(String line) {
        int end = Math.min(line.length(), KIND_CHARS);
        StringBuilder kind = new StringBuilder(end);
        boolean inNumber = false;
        for (int i = 0; i < end; i++) {
            char c = line.charAt(i);
            boolean digit = c >= '0' && c <= '9';
            if (!digit) {
                kind.append(c);
            } else if (!inNumber) {
                kind.append('#');
            }
            inNumber = digit;
        }
        return kind.toString();
    }

    /**
     * Whether a line is to be shown; if not, it is counted.
     *
     * @param key as {@link #kindOf} says
     */
    boolean isNew(String key, T value, long nowMs) {
        Kind<T> kind = kinds.get(key);
        if (kind == null) {
            if (kinds.size() < MAX_KINDS) {
                kinds.put(key, new Kind<>(nowMs));
            }
            return true;
        }
        kind.count++;
        kind.last = value;
        kind.lastMs = nowMs;
        return false;
    }

    /** What was held back for long enough, or has come to a pause. Call it once an interval. */
    List<HeldBack<T>> due(long nowMs) {
        List<HeldBack<T>> due = new ArrayList<>();
        for (Iterator<Kind<T>> all = kinds.values().iterator(); all.hasNext(); ) {
            Kind<T> kind = all.next();
            boolean pauses = nowMs - kind.lastMs >= intervalMs;
            if (pauses) {
                all.remove();
            }
            if (kind.count > 0 && (pauses || nowMs - kind.toldMs >= kind.intervals * intervalMs)) {
                due.add(new HeldBack<>(kind.count, kind.last));
                kind.toldMs = nowMs;
                kind.intervals = Math.min(LONGEST_INTERVALS, 2 * kind.intervals);
                kind.count = 0;
                kind.last = null;
            }
        }
        return due;
    }

    boolean isEmpty() {
        return kinds.isEmpty();
    }
}
