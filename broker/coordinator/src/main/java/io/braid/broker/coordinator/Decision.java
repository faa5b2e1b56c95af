package io.braid.broker.coordinator;

import java.util.List;

/**
 * What a turn came to. Immutable.
 *
 * @param records already applied to the state; to be appended in this order
 * @param answers to be sent once these records and all earlier ones are committed
 * @param computations to be run on other threads
 * @param <R> the records
 * @param <Q> what computations result in
 */
public record Decision<R, Q>(List<R> records, List<Answer<?>> answers, List<Computation<Q>> computations) {
    public Decision {
        records = List.copyOf(records);
        answers = List.copyOf(answers);
        computations = List.copyOf(computations);
    }
}
