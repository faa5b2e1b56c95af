package io.braid.broker.coordinator;

import java.util.function.LongConsumer;

/** Time for coordinators: calls back later. Thread-safe; a task must not block. */
public interface CoordinatorTimer extends AutoCloseable {
    /** Runs the task again and again, with the time in ms, until this is closed. */
    void every(long ms, LongConsumer task);

    /** Runs the task once, unless what this returns is run before. */
    Runnable after(long ms, Runnable task);

    /** Nothing is run any more. */
    @Override
    void close();
}
