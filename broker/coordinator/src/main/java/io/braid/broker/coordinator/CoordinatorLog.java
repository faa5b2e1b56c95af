package io.braid.broker.coordinator;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * A coordinator's access to one partition of its internal topic. The partition has one owner thread, which runs all
 * its tasks and callbacks in order. With {@link #runHere}, another thread briefly takes its place.
 */
public interface CoordinatorLog {
    /**
     * Runs a task on the partition's thread, passing the time in milliseconds. Returns false, without running the task,
     * if the thread is not on this broker or its queue is full. Callable from any thread.
     */
    boolean run(LongConsumer task);

    /** Like {@link #run}, but lets the appends that are waiting complete first. Must be called on the partition's thread. */
    boolean runAfterAppends(LongConsumer task);

    /** Runs a short task in place of the partition's thread if that is idle, and otherwise returns false. Callable from any thread. */
    boolean runHere(LongConsumer task);

    /**
     * Runs a task on the partition's thread even if the partition has left this broker. Callable from any thread; may
     * block while the queue is full.
     */
    void runUnconditionally(LongConsumer task);

    /**
     * Appends a record batch and calls {@code done} on the partition's thread when it commits or fails. Batches are
     * appended and completed in order. Must be called on the partition's thread.
     */
    void append(ByteBuffer batch, AppendCallback done);

    /**
     * Passes the record batches of the partition to {@code sink}, on a thread that may block on disk I/O. May omit the
     * batches below {@code fromOffset}.
     */
    void read(long fromOffset, Sink sink);

    /**
     * Returns this broker's records of the partition, also on a follower. Blocks.
     *
     * @throws IOException if the replica is unavailable
     */
    ReplicaRecords replica() throws IOException;

    /** Asynchronously deletes all records below {@code offset}. Callable from any thread. */
    void deleteBefore(long offset);

    /** Receives the result of an append: the batch's base offset and the next offset, both -1 after an error. */
    @FunctionalInterface
    interface AppendCallback {
        void done(Errors error, long baseOffset, long nextOffset);
    }

    /** Receives the batches of a read. Calls may come from any thread, but never concurrently. */
    interface Sink {
        /**
         * Receives complete record batches in order and takes ownership of the buffer. Returns false to stop reading.
         */
        boolean batches(ByteBuffer batches);

        /**
         * Called after all batches have been delivered and are committed. The next record will get {@code nextOffset}.
         */
        void end(long logStartOffset, long nextOffset);

        /** Called if the read fails. No further calls follow. */
        void failed(Errors error);
    }
}
