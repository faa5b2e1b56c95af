package io.braid.broker.coordinator;

import java.util.function.LongConsumer;

/** Schedules tasks for coordinators. Thread-safe; tasks must not block. */
public interface CoordinatorTimer extends AutoCloseable {
    /** Runs the task periodically, passing the time in milliseconds, until the timer is closed. */
    void every(long ms, LongConsumer task);

    /** Runs the task once after a delay, and returns an action that cancels it. */
    Runnable after(long ms, Runnable task);

    /** Cancels all tasks. */
    @Override
    void close();
}
