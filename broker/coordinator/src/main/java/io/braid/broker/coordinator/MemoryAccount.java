package io.braid.broker.coordinator;

import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.CoordinatorMemory.Share;
import io.braid.protocol.invariant.Invariants;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The part of the node's {@link CoordinatorMemory} that one core uses. A request calls {@link #admits} before it adds
 * state. The state calls {@link #add} for every change, including replayed ones, and that call never rejects. Owned by
 * the core's thread.
 */
public final class MemoryAccount {
    /** The error message for responses that have a message field. */
    public static final String EXHAUSTED =
            "The coordinator has no memory for more group state. Delete unused groups, give the"
                    + " broker a larger heap, or raise " + CoordinatorKeys.STATE_MAX_HEAP_PERCENT.name() + ".";

    /** A partition whose state is smaller than the ceiling divided by this number always loads. */
    private static final int ALWAYS_LOADS = 1024;

    /** The growth of one group or transactional id that counts against a user's allowance. */
    private static final class Charge {
        final Share share;
        long bytes;

        Charge(Share share) {
            this.share = share;
        }
    }

    private final CoordinatorMemory memory;

    /** Empty until the node reaches the reserve. */
    private final Map<String, Charge> charges = new HashMap<>();

    private final Set<String> oversized = new HashSet<>();

    private long bytes;
    private long peakBytes;
    private long queuedBytes;
    private boolean loading;

    // The key and share of the last request admitted against an allowance. The charge is created only when that key's
    // state grows.
    private String admittedKey;
    private Share admittedShare;

    MemoryAccount(CoordinatorMemory memory) {
        this.memory = memory;
    }

    /** Returns the estimated size of the core's state. */
    public long bytes() {
        return bytes;
    }

    /** Returns the node's budget. */
    public long budgetBytes() {
        return memory.budgetBytes();
    }

    /** Returns whether the node's state has reached the reserve. */
    public boolean isNodeNearlyFull() {
        return memory.isNearlyFull();
    }

    /** Returns the size of the core's uncommitted records. */
    public long queuedBytes() {
        return queuedBytes;
    }

    /** Returns a size that no state can grow beyond. */
    public long ceilingBytes() {
        return memory.ceilingBytes();
    }

    /**
     * Returns whether a request may add state; a rejection is counted and logged. A request that adds nothing always
     * passes. All growth of one key is charged to the first user who was charged for it.
     *
     * @param key the group id or transactional id
     * @param user the principal, or "" if it is unknown
     */
    public boolean admits(String key, String user, long moreBytes, Growth growth, long nowMs) {
        if (moreBytes <= 0) {
            return true;
        }
        admittedKey = null;
        if (memory.isFree(user, moreBytes)) {
            return true;
        }
        Charge charge = charges.get(key);
        if (charge != null && !memory.isCurrent(charge.share)) {
            charges.remove(key);
            charge = null;
        }
        String payer = charge == null ? user : charge.share.user;
        if (!memory.fits(payer, moreBytes, growth)) {
            memory.onRejected(key, payer, moreBytes, nowMs);
            return false;
        }
        admittedKey = key;
        admittedShare = memory.share(payer);
        return true;
    }

    /** Records that the state of a key grew, or shrank if {@code moreBytes} is negative. */
    public void add(String key, long moreBytes) {
        if (moreBytes == 0) {
            return;
        }
        bytes += moreBytes;
        Invariants.expect(bytes >= 0, "a coordinator releases only memory that it has charged");
        peakBytes = Math.max(peakBytes, bytes);
        (loading ? memory.loading : memory.active).addAndGet(moreBytes);
        Charge charge = key.equals(admittedKey)
                ? charges.computeIfAbsent(key, any -> new Charge(admittedShare))
                : charges.get(key);
        if (charge != null) {
            long change = Math.max(moreBytes, -charge.bytes);
            charge.bytes += change;
            charge.share.bytes.addAndGet(change);
            if (charge.bytes == 0) {
                charges.remove(key);
            }
        }
    }

    /** Records whether a group counts among the {@link CoordinatorMemory#oversizedGroups}. */
    public void setOversized(String groupId, boolean now) {
        if (now ? oversized.add(groupId) : oversized.remove(groupId)) {
            memory.oversized.addAndGet(now ? 1 : -1);
        }
    }

    /** Returns whether the uncommitted records of all coordinators on this node exceed their memory limit. */
    public boolean isQueueFull() {
        return isQueueFullWithout(0);
    }

    /** Like {@link #isQueueFull}, but disregards the records of the calling request. */
    public boolean isQueueFullWithout(long ownBytes) {
        return memory.queued.get() - ownBytes > memory.queueLimitBytes();
    }

    /** Returns whether one request may queue {@code recordBytes} of records; a rejection is counted and logged. */
    public boolean mayQueue(String key, String user, long recordBytes, long nowMs) {
        boolean fits = recordBytes <= memory.queueLimitBytes();
        if (!fits) {
            memory.onRejected(key, user, recordBytes, nowMs);
        }
        return fits;
    }

    /** Returns whether one request may hold {@code heapBytes} while it runs; a rejection is counted and logged. */
    public boolean mayHold(String key, String user, long heapBytes, long nowMs) {
        boolean fits = heapBytes <= memory.budgetBytes();
        if (!fits) {
            memory.onRejected(key, user, heapBytes, nowMs);
        }
        return fits;
    }

    void setQueued(long recordBytes) {
        if (recordBytes != queuedBytes) {
            memory.queued.addAndGet(recordBytes - queuedBytes);
            queuedBytes = recordBytes;
        }
    }

    /** Marks a new account as that of a partition that is loading. */
    void beginLoad() {
        loading = true;
    }

    /** Returns whether the partition must stop loading. */
    boolean exceedsCeiling() {
        return memory.usedBytes() > memory.ceilingBytes() && bytes > memory.ceilingBytes() / ALWAYS_LOADS;
    }

    /** Returns whether a follower must stop replaying, so that the leaders on this node keep their memory. */
    boolean exceedsBudget() {
        return memory.usedBytes() > memory.availableBytes() && bytes > memory.ceilingBytes() / ALWAYS_LOADS;
    }

    void endLoad() {
        loading = false;
        memory.loading.addAndGet(-bytes);
        memory.active.addAndGet(bytes);
    }

    /** Returns true, once, when the state has shrunk by more than half its peak size and {@code minBytes}. */
    boolean takeShrunk(long minBytes) {
        boolean shrunk = peakBytes - bytes > Math.max(bytes, minBytes);
        if (shrunk) {
            peakBytes = bytes;
        }
        return shrunk;
    }

    /** Returns all memory to the node, because the core is discarded. */
    void close() {
        (loading ? memory.loading : memory.active).addAndGet(-bytes);
        bytes = 0;
        setQueued(0);
        charges.values().forEach(charge -> charge.share.bytes.addAndGet(-charge.bytes));
        charges.clear();
        memory.oversized.addAndGet(-oversized.size());
        oversized.clear();
    }
}
