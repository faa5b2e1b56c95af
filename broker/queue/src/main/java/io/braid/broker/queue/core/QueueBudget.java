package io.braid.broker.queue.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.queue.store.ReplayedRows;
import io.braid.broker.queue.store.Row;
import io.braid.protocol.invariant.Invariants;
import io.braid.protocol.network.SharedBudget;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Divides the memory of a node's queues among their owners. An owner's capacity is three quarters of the memory that the other owners
 * leave free, so some always remains for the next one. Thread-safe.
 *
 * <p>As an owner fills its capacity, read-ahead stops first, then large queues and unpacking, and then all growth. A
 * few of its queues can still use a small reserve, so that finishing records frees memory.
 */
public final class QueueBudget {
    /** The unfinished state that a queue with a slot of the reserve may have. */
    static final int SLOT_BYTES = 4096;

    private static final int RESERVE_PERCENT = 4;
    private static final int MIN_SLOTS = 64;
    private static final int OWNER_SLOTS_DIVISOR = 4;

    /** The user who first fetched from a queue, as a hash of the principal. */
    record Owner(long hash) {
        /** The key of the owner's row in the position table. */
        static final long ROW_KEY = -2;
        /** Owns the queues that a reset or an earlier release created, until their first fetch. */
        static final Owner UNKNOWN = new Owner(0);
        /** Represents all clients of a cluster without authentication, and may therefore use all memory. */
        static final Owner ANONYMOUS = of(KafkaPrincipal.ANONYMOUS.toString());

        static Owner of(String principal) {
            return new Owner(UUID.nameUUIDFromBytes(principal.getBytes(UTF_8)).getMostSignificantBits());
        }

        static Owner of(ReplayedRows rows) {
            return rows.of(Row.Table.POSITION).stream()
                    .filter(row -> row.key() == ROW_KEY)
                    .findFirst()
                    .map(row -> new Owner(row.field(0)))
                    .orElse(UNKNOWN);
        }

        Row toRow() {
            return new Row(Row.Table.POSITION, ROW_KEY, hash);
        }
    }

    private static final class Usage {
        final AtomicLong total = new AtomicLong();
        final Map<Owner, Long> byOwner = new ConcurrentHashMap<>();

        void add(Owner owner, long more) {
            if (more != 0) {
                Invariants.expect(total.addAndGet(more) >= 0, "queues release only memory that they have charged");
                byOwner.merge(owner, more, (a, b) -> a + b == 0 ? null : a + b);
            }
        }

        long of(Owner owner) {
            return byOwner.getOrDefault(owner, 0L);
        }
    }

    private final Usage bytes = new Usage();
    private final Usage slots = new Usage();
    private final long limitBytes;
    private final long maxSlots;

    public QueueBudget(long coordinatorBudgetBytes) {
        limitBytes = coordinatorBudgetBytes / 100 * QueueCore.NODE_PERCENT;
        maxSlots = Math.max(MIN_SLOTS, coordinatorBudgetBytes / 100 * RESERVE_PERCENT / SLOT_BYTES);
    }

    void charge(Owner owner, long moreBytes) {
        bytes.add(owner, moreBytes);
    }

    /** Returns whether an owner would stay below a percentage of its capacity. */
    boolean fits(Owner owner, long moreBytes, int percent) {
        long own = bytes.of(owner);
        long free = limitBytes - (bytes.total.get() - own);
        long capacity = owner.equals(Owner.ANONYMOUS) ? free : free / 100 * SharedBudget.USER_PERCENT;
        return own + moreBytes < capacity / 100 * percent;
    }

    /** Takes a slot of the reserve, with which a queue makes progress although its owner has no capacity left. */
    boolean tryTakeSlot(Owner owner) {
        long own = slots.of(owner);
        boolean free = own * OWNER_SLOTS_DIVISOR < maxSlots - (slots.total.get() - own);
        slots.add(owner, free ? 1 : 0);
        return free;
    }

    void releaseSlot(Owner owner) {
        slots.add(owner, -1);
    }
}
