package io.braid.broker.transaction.coordinator;

import io.braid.broker.transaction.TransactionEnd;
import java.util.Objects;

/**
 * The outcome of a completed transaction that a shard has not received, because the shard had no leader. Immutable.
 *
 * <p>The coordinator stores it with the transactional id and resends it until the shard confirms it. Until then, the
 * shard cannot be added to a later transaction of that id, so the outcome can only apply to the records of its own
 * transaction.
 *
 * @param end the outcome with its original stamp, which is smaller than the stamps of later transactions
 */
record DeferredMarker(int shardId, TransactionEnd end) {
    DeferredMarker {
        Objects.requireNonNull(end);
    }
}
