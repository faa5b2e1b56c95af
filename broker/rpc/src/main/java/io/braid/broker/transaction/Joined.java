package io.braid.broker.transaction;

import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/**
 * The answer to a {@link Join}. Immutable.
 *
 * @param error NONE when the participant is in the transaction and will be told of its end; else as the coordinator says it, see {@link #forProducer}
 * @param stamp of the transaction: greater than that of every earlier one of the same producer; -1 after an error
 */
public record Joined(Errors error, long stamp) {
    public Joined {
        Objects.requireNonNull(error);
    }

    public static Joined failed(Errors error) {
        return new Joined(error, -1);
    }

    /**
     * The error as a Produce answer has it: what passes becomes NOT_ENOUGH_REPLICAS, upon which every client sends the batch again without a
     * look for another leader.
     */
    public Errors forProducer() {
        return switch (error) {
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case CONCURRENT_TRANSACTIONS,
                    NETWORK_EXCEPTION,
                    REQUEST_TIMED_OUT,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    NOT_COORDINATOR -> Errors.NOT_ENOUGH_REPLICAS;
            default -> error;
        };
    }
}
