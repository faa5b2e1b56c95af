package io.braid.broker.coordinator;

import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * A coordinator's state machine (a "core") for one partition of an internal topic: pure, single-threaded and
 * deterministic.
 *
 * <p>{@link #apply} rebuilds the state from the log, {@link #onLoaded} starts the timers, and {@link #decide} and
 * {@link #tick} drive it. A decision's records are already applied when it is returned; if the append fails, the core
 * is discarded and a new one is loaded. Owned by the partition's thread. Times are in epoch milliseconds.
 *
 * @param <R> the record type
 * @param <Q> the request type
 */
public interface CoordinatorCore<R, Q extends CoordinatorRequest> {
    /**
     * Returns the computation that restores an empty core from its checkpoint, if this kind of core has checkpoints.
     *
     * @param discard whether to delete the checkpoint instead
     */
    default Optional<Computation<Q>> restore(boolean discard) {
        return Optional.empty();
    }

    /** Returns the position of the checkpoint that {@link #restore} found. The replay starts there. */
    default Optional<CoordinatorPosition> restoredPosition() {
        return Optional.empty();
    }

    /**
     * Captures the current state if a checkpoint is due. Once all its records are committed, the runtime passes their
     * position to the result, on the core's thread, and runs the computation.
     *
     * @param newRecords the number of records in the log after the last checkpoint
     */
    default Optional<Function<CoordinatorPosition, Computation<Q>>> checkpoint(long newRecords, ClusterImage image) {
        return Optional.empty();
    }

    /** Returns the number of new records that justify the cost of a checkpoint of the current state. */
    default long checkpointInterval() {
        return Long.MAX_VALUE;
    }

    /** Replays a record from the log. */
    void apply(R record);

    /**
     * Called after each chunk of replayed records. Returns the computations that move state from the heap to disk. Their
     * results reach {@link #decide} even during the replay, and must not produce records.
     */
    default List<Computation<Q>> onReplayed() {
        return List.of();
    }

    /** Returns whether the replay must pause until a computation has finished. */
    default boolean isFlushBehind() {
        return false;
    }

    /** Called after the entire log has been replayed. */
    void onLoaded(ClusterImage image, long nowMs);

    /** Fails all waiting requests because leadership was lost or the state can no longer be trusted. */
    List<DeferredResponse<?>> onUnload(Errors error);

    /** Processes a client request or the result of a computation. */
    CoordinatorDecision<R, Q> decide(Q request, ClusterImage image, long nowMs);

    /** Processes expired deadlines. */
    CoordinatorDecision<R, Q> tick(ClusterImage image, long nowMs);

    /** Returns when {@link #tick} must run next. The result may be early, but is never late. */
    long nextDeadlineMs();

    /** Returns the persistent state. */
    CoordinatorState<R> state();
}
