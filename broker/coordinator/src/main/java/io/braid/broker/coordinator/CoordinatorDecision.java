package io.braid.broker.coordinator;

import java.util.List;

/**
 * The result of one step of a core. Immutable.
 *
 * @param records already applied to the state; must be appended in this order
 * @param responses the responses to send once these records and all earlier ones are committed
 * @param computations the tasks to run on background threads
 * @param <R> the record type
 * @param <Q> the result type of computations
 */
public record CoordinatorDecision<R, Q>(
        List<R> records, List<DeferredResponse<?>> responses, List<Computation<Q>> computations) {
    public CoordinatorDecision {
        records = List.copyOf(records);
        responses = List.copyOf(responses);
        computations = List.copyOf(computations);
    }
}
