package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.DecisionBuilder;
import io.braid.broker.coordinator.Reply;
import io.braid.image.ClusterImage;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * The inputs and outputs of one decision of a core. {@link #write} applies a state immediately, so that later steps of
 * the same decision see it. Owned by the core's thread and used once.
 */
final class TransactionContext extends DecisionBuilder<TransactionRecord, TransactionRequest> {
    private final TransactionCore core;

    TransactionContext(TransactionCore core, ClusterImage image, long nowMs) {
        super(image, nowMs);
        this.core = core;
    }

    TransactionConfig config() {
        return core.config();
    }

    Optional<TransactionState> state(String transactionalId) {
        return core.state().get(transactionalId);
    }

    /** Like {@link #state}, but treats an id as expired if its producer {@linkplain TransactionState#predatesRestore predates a restore}. */
    Optional<TransactionState> usableState(String transactionalId) {
        return state(transactionalId).filter(state -> !state.predatesRestore(image()));
    }

    long newStamp() {
        return core.newStamp();
    }

    /** Returns the stamp of the open or completing transaction. */
    long stamp(String transactionalId) {
        return core.open(transactionalId).stamp();
    }

    /**
     * Returns whether there is memory for the id's next state.
     *
     * @param user the principal, or "" if it is unknown
     */
    boolean admits(String transactionalId, String user, TransactionState next) {
        return core.state().admits(transactionalId, user, next, nowMs());
    }

    /** Applies the state and queues it for the log. */
    void write(String transactionalId, TransactionState state) {
        write(new TransactionRecord(transactionalId, Optional.of(state)));
    }

    /** Applies a state that the next coordinator need not know. */
    void remember(String transactionalId, TransactionState state) {
        core.state().apply(new TransactionRecord(transactionalId, Optional.of(state)));
    }

    /** Writes a tombstone for the id. */
    void remove(String transactionalId) {
        write(new TransactionRecord(transactionalId, Optional.empty()));
    }

    private void write(TransactionRecord record) {
        append(record);
        core.state().apply(record);
    }

    /**
     * Processes the request again after the current transaction has completed, or rejects it with
     * CONCURRENT_TRANSACTIONS on timeout.
     */
    void awaitEnd(TransactionRequest request) {
        core.open(request.key()).await(request, nowMs());
    }

    /** See {@link TransactionCore#awaitsMarkers}. */
    boolean awaitsMarkers(TransactionState state) {
        return core.awaitsMarkers(state, image());
    }

    /** Queues a side effect, which starts once all records written so far are committed, and never if that fails. */
    void afterCommit(Consumer<Effects> effect) {
        respond(Reply.of(effect, error -> {}), core.effects());
    }

    /** Allocates a producer id and continues with the request that {@code then} builds from it. */
    void withProducerId(LongFunction<TransactionRequest> then) {
        afterCommit(effects -> effects.allocateProducerId(then));
    }

    /** Sends the decided outcome to the participants, or completes the transaction immediately if there are none. */
    void end(String transactionalId) {
        core.end(this, transactionalId);
    }

    void onMarkerResults(MarkerResults responses) {
        core.onMarkerResults(this, responses);
    }
}
