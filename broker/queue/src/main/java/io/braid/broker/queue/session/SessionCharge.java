package io.braid.broker.queue.session;

import io.braid.protocol.HeapMeter;
import io.braid.protocol.Principal;
import io.braid.protocol.network.SharedBudget;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** One session's part of the budgets for sessions, on a leader or a gateway. Owned by the session. */
public final class SessionCharge {
    private static final int SESSION_BYTES = 1024;

    private final SharedBudget heap;
    private final Principal user;
    private final long fixedBytes;
    private long chargedBytes;

    public SessionCharge(SharedBudget heap, Principal user, String group) {
        this.heap = heap;
        this.user = user;
        this.fixedBytes = SESSION_BYTES + 2L * group.length();
    }

    /** Charges for this many partitions in total. Returns an error, and changes nothing, if they do not fit. */
    public ApiError resize(int partitions) {
        return resize(partitions, 0);
    }

    ApiError resize(int partitions, long packedBytes) {
        long more = fixedBytes + packedBytes + (long) partitions * HeapMeter.SESSION_PARTITION_BYTES - chargedBytes;
        if (more < 0) {
            heap.release(user, -more);
        } else if (!heap.tryTake(user, more)) {
            return new ApiError(
                    Errors.SHARE_SESSION_LIMIT_REACHED,
                    "There is no memory for a share session with " + partitions
                            + " partitions. Subscribe to a view, or raise " + heap.setting()
                            + " or the broker's heap.");
        }
        chargedBytes += more;
        return ApiError.NONE;
    }

    public void release() {
        heap.release(user, chargedBytes);
        chargedBytes = 0;
    }
}
