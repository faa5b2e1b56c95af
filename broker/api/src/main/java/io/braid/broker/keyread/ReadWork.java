package io.braid.broker.keyread;

import io.braid.log.state.WouldBlockException;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.TimeUnit;

/**
 * Measures the work of one request in bytes of records, and divides it into slices. The first slice may run on an event
 * loop. Each further one waits for a reader thread, behind the reads of other clients. Used by one thread at a time.
 */
final class ReadWork {
    /** The cost of an index lookup, and of locating a batch. */
    static final int LOOKUP_BYTES = 4 << 10;

    static final int CANDIDATE_BYTES = 128;

    /** The largest batch that an event loop reads, before and after decompression with a fast codec. */
    static final int INLINE_BATCH_BYTES = 1 << 20;

    private static final long INLINE_BYTES = 512 << 10;
    private static final long SLICE_BYTES = 4 << 20;
    private static final long SLICE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long REQUEST_BYTES = 128 << 20;
    private static final long REQUEST_NS = TimeUnit.SECONDS.toNanos(2);

    private final NodeRuntime runtime;
    private final long startNs;
    private boolean mayBlock;
    private long bytes;
    private long sliceStartNs;
    private long sliceEndBytes = INLINE_BYTES;
    private long elapsedNs;

    ReadWork(NodeRuntime runtime) {
        this.runtime = runtime;
        this.startNs = runtime.nowNs();
        this.sliceStartNs = startNs;
    }

    /** Starts a slice on a reader thread. */
    void startSlice() {
        mayBlock = true;
        sliceStartNs = runtime.nowNs();
        elapsedNs = sliceStartNs - startNs;
        sliceEndBytes = bytes + SLICE_BYTES;
    }

    long sliceStartNs() {
        return sliceStartNs;
    }

    boolean mayBlock() {
        return mayBlock;
    }

    void requireReader() throws WouldBlockException {
        if (!mayBlock) {
            throw new WouldBlockException();
        }
    }

    /** Ends the slice if it is used up. Call it before an operation, and {@link #spend} after it. */
    void checkSlice() throws WouldBlockException {
        if (bytes >= sliceEndBytes) {
            throw new WouldBlockException();
        }
    }

    void spend(long cost) {
        bytes += cost;
        if (mayBlock && cost >= LOOKUP_BYTES && runtime.nowNs() - sliceStartNs >= SLICE_NS) {
            sliceEndBytes = bytes;
        }
    }

    /** Returns whether the request should respond as soon as it has made progress. */
    boolean isExhausted() {
        return bytes >= REQUEST_BYTES || elapsedNs >= REQUEST_NS;
    }

    /** Returns the age of the request at the start of the current slice. */
    long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(elapsedNs);
    }
}
