package io.braid.client.producer;

import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/** The action to take for a batch after a broker error. */
enum Verdict {
    /** The broker already has the batch. */
    DONE,
    /** The error is retriable, so the same batch is resent. */
    RETRY,
    /** The batch's sequence number is out of order. */
    NOT_NEXT,
    /** The batch is too large, but can be split. */
    SPLIT,
    /** A retry would not help or could create duplicates. */
    FAIL;

    static Verdict of(Errors error, Batch batch) {
        if (batch.identity.equals(ProducerIdentity.ANONYMOUS)) {
            return ofAnonymous(error, batch);
        }
        return switch (error) {
            case DUPLICATE_SEQUENCE_NUMBER -> DONE;
            case OUT_OF_ORDER_SEQUENCE_NUMBER, INVALID_PRODUCER_EPOCH -> NOT_NEXT;
            // The broker has lost the producer's state and can no longer report whether an earlier attempt was
            // appended.
            case UNKNOWN_PRODUCER_ID, INVALID_PRODUCER_ID_MAPPING -> batch.inDoubt ? FAIL : NOT_NEXT;
            // If an earlier attempt was appended, the broker would not detect the halves as duplicates.
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE -> batch.inDoubt ? RETRY : batch.divisible() ? SPLIT : FAIL;
            default -> error.exception() instanceof RetriableException ? RETRY : FAIL;
        };
    }

    /** Classifies an error for a non-idempotent producer, which does not need to avoid duplicates. */
    private static Verdict ofAnonymous(Errors error, Batch batch) {
        boolean tooLarge = error == Errors.MESSAGE_TOO_LARGE || error == Errors.RECORD_LIST_TOO_LARGE;
        if (tooLarge && batch.divisible()) {
            return SPLIT;
        }
        return error.exception() instanceof RetriableException ? RETRY : FAIL;
    }

    /** Returns whether the broker may have appended the batch despite this error. */
    static boolean mayBeAppended(Errors error) {
        return switch (error) {
            case OUT_OF_ORDER_SEQUENCE_NUMBER,
                    INVALID_PRODUCER_EPOCH,
                    UNKNOWN_PRODUCER_ID,
                    NOT_ENOUGH_REPLICAS,
                    MESSAGE_TOO_LARGE,
                    RECORD_LIST_TOO_LARGE,
                    CORRUPT_MESSAGE,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID -> false;
            default -> true;
        };
    }
}
