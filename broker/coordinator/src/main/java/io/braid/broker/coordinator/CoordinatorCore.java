package io.braid.broker.coordinator;

import io.braid.image.ClusterImage;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * What decides on one partition of an internal topic: pure, single-threaded, deterministic.
 *
 * <p>{@link #apply} rebuilds it from the log, {@link #onLoaded} starts its clocks, {@link #decide} and {@link #tick} run it. A decision's
 * records are applied when it is returned; if they cannot be appended, the core is thrown away and a new one loaded. Owned by the
 * partition's thread. Times are in ms since 1970.
 *
 * @param <R> its records
 * @param <Q> its requests
 */
public interface CoordinatorCore<R, Q extends CoordinatorRequest> {
    /** Applies a record of the log. */
    void apply(R record);

    /** The log is applied to its end. */
    void onLoaded(long nowMs);

    /** Leadership is lost, or the state is not to be trusted: answers everyone who waits. */
    List<Answer<?>> onUnload(Errors error);

    /** Decides a request of a client, or the result of a computation. */
    Decision<R, Q> decide(Q request, ClusterImage image, long nowMs);

    /** Does what is due. */
    Decision<R, Q> tick(ClusterImage image, long nowMs);

    /** When {@link #tick} has something to do; perhaps earlier than that, never later. */
    long nextDeadlineMs();

    /** The state that outlives a restart. */
    CoordinatorState<R> state();
}
