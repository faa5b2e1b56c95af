package io.braid.simulation;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/** Simulated time and its event queue. Events with the same time run in insertion order. */
public final class Timeline {
    /** @param over cancels the event if it returns true; null if the event cannot be canceled */
    private record Event(long atUs, long order, BooleanSupplier over, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atUs, other.atUs);
            return byTime != 0 ? byTime : Long.compare(order, other.order);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowUs;
    private long added;
    private long steps;
    private long fingerprint = 17;

    /** Microseconds since the start. */
    public long nowUs() {
        return nowUs;
    }

    public void after(long delayUs, Runnable task) {
        afterUnless(delayUs, null, task);
    }

    /** Like {@link #after}, but skips the task if {@code over} is true by then, e.g. to cancel a timeout. */
    public void afterUnless(long delayUs, BooleanSupplier over, Runnable task) {
        events.add(new Event(nowUs + Math.max(0, delayUs), added++, over, task));
    }

    /** Runs the next event. Returns false if there is none. */
    public boolean step() {
        Event next = events.poll();
        while (next != null && next.over != null && next.over.getAsBoolean()) {
            next = events.poll();
        }
        if (next == null) {
            return false;
        }
        nowUs = next.atUs;
        steps++;
        mix(next.atUs * 31 + next.order);
        next.task.run();

        return true;
    }

    /** Returns the number of events that have run. */
    public long steps() {
        return steps;
    }

    /** Mixes a value into the {@link #fingerprint}. */
    public void mix(long fact) {
        fingerprint = Long.rotateLeft(fingerprint ^ fact, 23) * 0x9E3779B97F4A7C15L;
    }

    /** Returns a hash that is equal only for identical runs. */
    public long fingerprint() {
        return fingerprint;
    }
}
