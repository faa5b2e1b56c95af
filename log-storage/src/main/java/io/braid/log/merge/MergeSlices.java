package io.braid.log.merge;

import io.braid.protocol.runtime.NodeClock;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Runs a piece of a merge in short slices, and yields after each. A request that shares the processor would otherwise wait for the
 * scheduler's time slice, which lasts several milliseconds. Stateless.
 */
final class MergeSlices {
    private static final long SLICE_BYTES = 32 << 10;

    /** A piece stops yielding after this time, so that a saturated processor does not starve the merge. */
    private static final long YIELDING_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A merge that runs in steps. */
    interface Merge {
        /** Returns true once the merge is complete. May exceed the read limit by one batch. */
        boolean advance(long maxBytes) throws IOException;

        long bytesRead();
    }

    private MergeSlices() {}

    /** Like {@link Merge#advance}. */
    @SuppressWarnings("ThreadPriorityCheck") // only latency depends on the yield
    static boolean advance(Merge merge, long maxBytes, NodeClock clock) throws IOException {
        long startNs = clock.nowNs();
        long limit = merge.bytesRead() + maxBytes;
        while (merge.bytesRead() < limit) {
            if (merge.advance(Math.min(SLICE_BYTES, limit - merge.bytesRead()))) {
                return true;
            }
            if (clock.nowNs() - startNs < YIELDING_NS) {
                Thread.yield();
            }
        }
        return false;
    }
}
