package io.braid.broker.coordinator;

import org.apache.kafka.common.protocol.Errors;

/** Maps failures of a coordinator's log to client errors. */
final class CoordinatorErrors {
    private CoordinatorErrors() {}

    /** Returns the error for requests that were waiting for a failed append, as Kafka does. */
    static Errors ofAppend(Errors error) {
        return switch (error) {
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_RECORD -> Errors.UNKNOWN_SERVER_ERROR;
            default -> Errors.COORDINATOR_NOT_AVAILABLE;
        };
    }
}
