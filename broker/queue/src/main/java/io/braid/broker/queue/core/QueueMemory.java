package io.braid.broker.queue.core;

import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.MemoryAccount;

/**
 * Charges one queue to the coordinators' memory budget. A queue without memory stops reading new records until others finish. Owned by the shard thread.
 */
final class QueueMemory {
    /** The number of ranges that a queue can have even if the budget is exhausted. */
    static final int GUARANTEED_RANGES = 8;

    static final String EXHAUSTED =
            "The queue has no memory for more unfinished records, and reads new ones only as others finish."
                    + " Fix and redrive the failing records, give the broker a larger heap, or raise "
                    + CoordinatorKeys.STATE_MAX_HEAP_PERCENT.name() + ".";

    private static final int GRANT_BYTES = 16 << 10;

    // As an owner's queues fill its capacity, optional state stops growing first, then large queues, then small ones.
    private static final int OPTIONAL_PERCENT = 58;
    static final int LARGE_QUEUES_PERCENT = 83;
    private static final int LARGE_QUEUE_BYTES = 512 << 10;

    /** The size of a range and its lane. */
    private static final int WAITING_RECORD_BYTES = 300;

    private final ShareQueue queue;
    private final QueueCore core;
    private final MemoryAccount account;
    private String principal = "";
    private QueueBudget.Owner owner = QueueBudget.Owner.UNKNOWN;
    private boolean hasSlot;
    private long chargedBytes;
    /** The size up to which the account has admitted growth in this step. */
    private long grantedBytes;

    QueueMemory(ShareQueue queue, QueueCore core) {
        this.queue = queue;
        this.core = core;
        account = core.account();
    }

    /** Names the user of a fetch, who becomes the owner if there is none. Returns whether the owner has changed. */
    boolean chargeTo(String user) {
        principal = user;
        boolean unowned = owner.equals(QueueBudget.Owner.UNKNOWN);
        if (unowned) {
            setOwner(QueueBudget.Owner.of(user));
        }
        return unowned;
    }

    void setOwner(QueueBudget.Owner next) {
        releaseSlot();
        core.budget().charge(owner, -chargedBytes);
        core.budget().charge(next, chargedBytes);
        owner = next;
    }

    QueueBudget.Owner owner() {
        return owner;
    }

    private boolean ownerIsBelow(int percent) {
        return core.budget().fits(owner, 0, percent);
    }

    private long limitBytes() {
        return account.budgetBytes() / 100 * QueueCore.QUEUE_PERCENT;
    }

    boolean mayGrow() {
        long bytes = queue.heapBytes();
        if (bytes >= grantedBytes
                && bytes < limitBytes()
                && ownerIsBelow(bytes < LARGE_QUEUE_BYTES ? 100 : LARGE_QUEUES_PERCENT)
                && account.admits(
                        queue.id().group(),
                        principal,
                        bytes + GRANT_BYTES - chargedBytes,
                        CoordinatorMemory.Growth.NEW,
                        queue.nowMs())) {
            grantedBytes = bytes + GRANT_BYTES;
        }
        return bytes < grantedBytes;
    }

    /** Returns whether the cursor may pass more records. */
    boolean mayAdmit() {
        Unfinished unfinished = queue.unfinished();
        if (mayGrow()) {
            return true;
        }
        long forgettable = queue.copiesFailedRecords() ? unfinished.history.copiedHeapBytes() : 0;
        return unfinished.heapBytes() - forgettable < QueueBudget.SLOT_BYTES && takeSlot();
    }

    private boolean takeSlot() {
        hasSlot = hasSlot || core.budget().tryTakeSlot(owner);
        return hasSlot;
    }

    /** Keeps a slot for as long as the queue has state beyond its owner's capacity. */
    void reviewSlot(boolean empty) {
        if (hasSlot && (empty || (ownerIsBelow(100) && !account.isNodeNearlyFull()))) {
            releaseSlot();
        }
    }

    void releaseSlot() {
        if (hasSlot) {
            hasSlot = false;
            core.budget().releaseSlot(owner);
        }
    }

    /** Returns whether records below the cursor may become ranges. */
    boolean mayAddRanges() {
        Unfinished unfinished = queue.unfinished();
        // One ready range needs no slot, because finishing these records is the only way to free their memory.
        return mayGrow()
                || (unfinished.ranges.size() < GUARANTEED_RANGES
                        && (unfinished.tenants.readyRecords() == 0 || takeSlot()));
    }

    /** Returns whether there is memory to spare for records that are needed only later. */
    boolean mayReadAhead() {
        return queue.heapBytes() < limitBytes() / 2 && isPlentiful();
    }

    boolean isPlentiful() {
        return ownerIsBelow(OPTIONAL_PERCENT) && !account.isNodeNearlyFull();
    }

    /** Returns the number of one tenant's ranges that may wait for a time: those that fill half of the queue's limit. */
    long maxWaitingPerTenant() {
        return limitBytes() / 2 / WAITING_RECORD_BYTES;
    }

    long historyLimitBytes(long currentBytes) {
        return ownerIsBelow(OPTIONAL_PERCENT) && (!account.isNodeNearlyFull() || mayGrow())
                ? account.budgetBytes() / 100 * QueueCore.HISTORY_PERCENT
                : currentBytes;
    }

    /** Ends a step. */
    void charge(long bytes) {
        core.charge(queue.id().group(), owner, bytes - chargedBytes);
        chargedBytes = bytes;
        grantedBytes = 0;
    }
}
