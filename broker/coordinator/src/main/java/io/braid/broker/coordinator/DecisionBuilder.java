package io.braid.broker.coordinator;

import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The inputs of one step of a core, and the {@link CoordinatorDecision} that it builds. Owned by the core's thread and used once.
 *
 * @param <R> the record type
 * @param <Q> the result type of computations
 */
public abstract class DecisionBuilder<R, Q> {
    private final ClusterImage image;
    private final long nowMs;
    private final List<R> records = new ArrayList<>();
    private final List<DeferredResponse<?>> responses = new ArrayList<>();
    private final List<Computation<Q>> computations = new ArrayList<>();

    protected DecisionBuilder(ClusterImage image, long nowMs) {
        this.image = image;
        this.nowMs = nowMs;
    }

    /** Queues a record for the log. The subclass applies it to the state. */
    protected void append(R record) {
        records.add(record);
    }

    /** Returns the time in epoch milliseconds. It never decreases between the decisions of a core. */
    public long nowMs() {
        return nowMs;
    }

    /** Returns the cluster metadata, including topics and group configurations. */
    public ClusterImage image() {
        return image;
    }

    /** Queues a response, to be sent once all records written so far are committed. */
    public <T> void respond(Reply<T> to, T response) {
        responses.add(DeferredResponse.of(to, response));
    }

    /** Queues a response that stays true even if no further record is committed. */
    public <T> void respondEarly(Reply<T> to, T response) {
        responses.add(DeferredResponse.early(to, response));
    }

    /** Like {@link #respond}, but fails the entire request with an error. */
    public <T> void fail(Reply<T> to, Errors error) {
        responses.add(DeferredResponse.failure(to, error));
    }

    /** Queues a computation for a background thread. Its result returns as a separate request. */
    public void compute(Computation<Q> computation) {
        computations.add(computation);
    }

    public CoordinatorDecision<R, Q> decision() {
        return new CoordinatorDecision<>(records, responses, computations);
    }
}
