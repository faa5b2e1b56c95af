package io.braid.broker.mqtt;

import io.braid.protocol.Principal;
import io.braid.protocol.network.SharedBudget;

/** One connection's part of the listener's memory. It reserves in steps, so that most messages take no lock. Owned by its event loop. */
final class Lease {
    /** The heap of an idle connection with its session, and the use that this charge includes. */
    private static final int BASE_BYTES = 4 << 10;

    private static final int FREE_BYTES = 3 << 10;
    private static final int SCARCE_DIVISOR = 5;
    private static final int STEP_BYTES = 8 << 10;
    private static final int MAX_SPARE_BYTES = 128 << 10;

    private final SharedBudget budget;
    private Principal holder = SharedBudget.UNAUTHENTICATED;
    private long used;
    private long charged;
    private boolean over;
    private boolean closed;

    Lease(SharedBudget budget) {
        this.budget = budget;
    }

    /** Charges an idle connection, or moves all charges to another holder. */
    void assign(Principal other) {
        long bytes = Math.max(charged, BASE_BYTES + FREE_BYTES);
        if (!budget.tryTake(other, bytes)) {
            throw exhausted();
        }
        budget.release(holder, charged);
        holder = other;
        charged = bytes;
    }

    Rejection exhausted() {
        return Reason.QUOTA_EXCEEDED.because(
                "the broker has no memory for this client; retry later, or raise " + budget.setting());
    }

    boolean tryAdd(long bytes) {
        long missing = BASE_BYTES + used + bytes - charged;
        if (missing > 0 && bytes > 0 && !closed) {
            long step = Math.max(missing, used > FREE_BYTES ? STEP_BYTES : 0);
            if (!budget.tryTake(holder, step)) {
                return false;
            }
            charged += step;
        }
        used += bytes;
        return true;
    }

    /** Charges memory that is already in use, even beyond the budget, or releases it if the number is negative. */
    void add(long bytes) {
        if (!tryAdd(bytes)) {
            used += bytes;
            over = true;
            resize();
        } else if (bytes < 0 && (over || charged - used > MAX_SPARE_BYTES)) {
            trim();
        }
    }

    /** Returns whether the connection should take on no more work until it has finished some. */
    boolean isOver() {
        return over;
    }

    /** Returns whether the remaining memory should be left to work that cannot wait in the log. */
    boolean isScarce() {
        return budget.availableTo(holder) < budget.maxOf(holder) / SCARCE_DIVISOR;
    }

    /** Releases the memory that is reserved in advance. */
    void trim() {
        resize();
        over &= used > FREE_BYTES && budget.availableTo(holder) <= 0;
    }

    private void resize() {
        long wanted = closed ? 0 : BASE_BYTES + Math.max(FREE_BYTES, used);
        budget.adjust(holder, wanted - charged);
        charged = wanted;
    }

    void close() {
        closed = true;
        resize();
    }
}
