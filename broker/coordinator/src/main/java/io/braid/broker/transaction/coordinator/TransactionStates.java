package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.CoordinatorState;
import io.braid.broker.coordinator.MemoryAccount;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The transactional ids of one partition of {@code __transaction_state}. Owned by the core's thread. */
final class TransactionStates implements CoordinatorState<TransactionRecord> {
    /** The estimated heap bytes of an id. Includes an open transaction, so that a known id can always start one. */
    private static final int ID_BYTES = 700;

    /** The number of participants that {@link #ID_BYTES} already includes. */
    private static final int PREPAID_PARTICIPANTS = 64;

    private static final int DEFERRED_MARKER_BYTES = 64;

    private final Map<String, TransactionState> byId = new HashMap<>();
    private final MemoryAccount memory;

    TransactionStates(MemoryAccount memory) {
        this.memory = memory;
    }

    void apply(TransactionRecord record) {
        String id = record.transactionalId();
        TransactionState now = record.state().orElse(null);
        memory.add(id, growth(id, now));
        if (now != null) {
            byId.put(id, now);
        } else {
            byId.remove(id);
        }
    }

    /** See {@link TransactionContext#admits}. */
    boolean admits(String transactionalId, String user, TransactionState next, long nowMs) {
        Growth growth = byId.containsKey(transactionalId) ? Growth.EXISTING : Growth.NEW;
        return memory.admits(transactionalId, user, growth(transactionalId, next), growth, nowMs);
    }

    /** Returns the memory that the id's next state would add. A null state represents the id's removal. */
    private long growth(String transactionalId, TransactionState next) {
        TransactionState known = byId.get(transactionalId);
        long idBytes = known == null || next == null ? ID_BYTES + 3 * CoordinatorFootprint.of(transactionalId) : 0;
        return (next == null ? 0 : idBytes + bytes(next)) - (known == null ? 0 : idBytes + bytes(known));
    }

    private static long bytes(TransactionState state) {
        return (long) Math.max(0, state.participants().size() - PREPAID_PARTICIPANTS) * Integer.BYTES
                + (long) state.deferred().size() * DEFERRED_MARKER_BYTES;
    }

    Optional<TransactionState> get(String transactionalId) {
        return Optional.ofNullable(byId.get(transactionalId));
    }

    /**
     * Returns the start time of the oldest open or completing transaction, or {@link Long#MAX_VALUE} if there is none.
     */
    long oldestStartMs() {
        long oldest = Long.MAX_VALUE;
        for (TransactionState state : byId.values()) {
            if (state.status().isActive()) {
                oldest = Math.min(oldest, state.startedMs());
            }
        }
        return oldest;
    }

    /** Visits the ids in no particular order. */
    void forEach(BiConsumer<String, TransactionState> action) {
        byId.forEach(action);
    }

    @Override
    public SortedSet<String> keys() {
        return new TreeSet<>(byId.keySet());
    }

    @Override
    public void snapshot(String key, Consumer<TransactionRecord> records) {
        get(key).ifPresent(state -> records.accept(new TransactionRecord(key, Optional.of(state))));
    }

    @Override
    public long size() {
        return byId.size();
    }
}
