package io.braid.broker.handler;

/** Runs the periodic tasks of the broker's components, one at a time. A task should finish quickly. */
public interface Scheduler {
    /** Runs a task repeatedly with a fixed delay, first after one interval. A task that throws is logged and runs again. */
    void every(long intervalMs, Runnable task);
}
