package io.braid.broker.handler;

/** Runs the periodic tasks of the broker's components, one at a time. A task should finish quickly. */
public interface Scheduler {
    /**
     * Runs a task repeatedly, first after one interval. Each pause can differ from the interval by 125 ms, if that saves
     * a wake-up. A task that throws is logged and runs again.
     */
    void every(long intervalMs, Runnable task);
}
