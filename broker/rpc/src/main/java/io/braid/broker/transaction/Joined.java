package io.braid.broker.transaction;

import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/**
 * The response to a {@link Join}. Immutable.
 *
 * @param error NONE if the participant is in the transaction and will be notified of its outcome; otherwise the
 *     coordinator's error, see {@link #forProducer}
 * @param stamp the transaction's stamp, which is greater than that of the producer's earlier transactions; -1 after
 *     an error
 */
public record Joined(Errors error, long stamp) {
    public Joined {
        Objects.requireNonNull(error);
    }

    public static Joined failed(Errors error) {
        return new Joined(error, -1);
    }

    /**
     * Returns the error for a Produce response. Transient errors become NOT_ENOUGH_REPLICAS, on which every client
     * retries the batch without looking for a new leader.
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
