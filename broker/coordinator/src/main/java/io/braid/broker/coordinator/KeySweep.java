package io.braid.broker.coordinator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Visits all keys of a core's state once per interval, a few per poll. Owned by the core's thread. */
public final class KeySweep {
    private final long intervalMs;
    private final int keysPerPoll;
    private final List<String> remaining = new ArrayList<>();
    private long nextRoundMs = DeadlineHeap.NEVER;
    private long polledMs;

    public KeySweep(long intervalMs, int keysPerPoll) {
        this.intervalMs = intervalMs;
        this.keysPerPoll = keysPerPoll;
    }

    /** Schedules the next round one interval from now. */
    public void start(long nowMs) {
        nextRoundMs = nowMs + intervalMs;
    }

    /** Returns when {@link #poll} must run next. */
    public long nextMs() {
        return remaining.isEmpty() ? nextRoundMs : polledMs;
    }

    /** Starts a round over {@code keys} if one is due, and visits the next keys of the current round. */
    public void poll(long nowMs, Supplier<Collection<String>> keys, Consumer<String> visitor) {
        polledMs = nowMs;
        if (nowMs >= nextRoundMs) {
            start(nowMs);
            remaining.clear();
            remaining.addAll(keys.get());
        }
        for (int i = 0; i < keysPerPoll && !remaining.isEmpty(); i++) {
            visitor.accept(remaining.remove(remaining.size() - 1));
        }
    }
}
