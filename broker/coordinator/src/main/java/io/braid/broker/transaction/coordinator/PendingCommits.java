package io.braid.broker.transaction.coordinator;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The commits whose markers a restore point may lack, from a replay of its {@code __transaction_state}. Any other open
 * transaction counts as aborted. Owned by one thread.
 */
public final class PendingCommits {
    private record ShardProducer(int shardId, long producerId) {}

    private final TransactionRecordFormat format = new TransactionRecordFormat();
    private final Map<String, TransactionState> unfinished = new HashMap<>();
    private final Set<Long> committing = new HashSet<>();
    private final Map<ShardProducer, Boolean> deferred = new HashMap<>();

    /** Applies a record of the log. A tombstone has a null value. */
    public void replay(byte[] key, byte[] value) {
        TransactionRecord record = format.read(key, value);
        TransactionState old = unfinished.remove(record.transactionalId());
        if (old != null) {
            committing.remove(old.producerId());
            old.deferred().forEach(marker -> deferred.remove(keyOf(marker)));
        }
        record.state().ifPresent(state -> add(record.transactionalId(), state));
    }

    private void add(String transactionalId, TransactionState state) {
        if (state.status() == TransactionStatus.PREPARE_COMMIT) {
            committing.add(state.producerId());
        } else if (state.deferred().isEmpty()) {
            return;
        }
        unfinished.put(transactionalId, state);
        state.deferred()
                .forEach(marker -> deferred.put(keyOf(marker), marker.end().commit()));
    }

    private static ShardProducer keyOf(DeferredMarker marker) {
        return new ShardProducer(marker.shardId(), marker.end().producerId());
    }

    /** Returns whether the producer's open transaction in a shard is committed. */
    public boolean commitsRecords(long producerId, int shardId) {
        return deferred.getOrDefault(new ShardProducer(shardId, producerId), committing.contains(producerId));
    }

    /** Returns whether the producer's pending offsets are committed. */
    public boolean commitsOffsets(long producerId) {
        return committing.contains(producerId);
    }
}
