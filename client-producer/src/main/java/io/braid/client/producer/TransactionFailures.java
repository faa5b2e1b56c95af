package io.braid.client.producer;

import java.time.Duration;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.InvalidTxnTimeoutException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;

/** Translates broker errors into exceptions for a transactional producer, and classifies them. Immutable. */
record TransactionFailures(String transactionalId, Duration timeout) {

    /** Returns whether the producer cannot continue. Aborting the transaction recovers from all other errors. */
    static boolean isFatal(RuntimeException failure) {
        return failure instanceof ProducerFencedException
                || failure instanceof InvalidPidMappingException
                || failure instanceof InvalidTxnTimeoutException
                || failure instanceof TransactionalIdAuthorizationException
                || failure instanceof ClusterAuthorizationException
                || failure instanceof AuthenticationException
                || failure instanceof UnsupportedVersionException;
    }

    /** Returns the exception that the application sees for a coordinator error. */
    RuntimeException of(Errors error) {
        return switch (error) {
            case INVALID_PRODUCER_EPOCH, PRODUCER_FENCED -> fenced();
            case INVALID_PRODUCER_ID_MAPPING ->
                new InvalidPidMappingException("transactional id " + transactionalId
                        + " is no longer known to the cluster, or is mapped to another producer id; close this producer"
                        + " and create a new one");
            case INVALID_TRANSACTION_TIMEOUT ->
                new InvalidTxnTimeoutException("the transaction timeout of " + timeout.toMillis()
                        + " ms exceeds the brokers' limit; lower it, or raise transaction.max.timeout.ms");
            case INVALID_TXN_STATE ->
                new InvalidTxnStateException(
                        "the transaction is not open on the cluster, which aborts transactions after "
                                + timeout.toMillis() + " ms. transactional id=" + transactionalId);
            case TRANSACTIONAL_ID_AUTHORIZATION_FAILED ->
                new TransactionalIdAuthorizationException("not authorized to use transactional id " + transactionalId
                        + "; grant WRITE on the transactional id, then create a new producer");
            case UNSUPPORTED_VERSION ->
                new UnsupportedVersionException(
                        "the cluster does not support transactions; upgrade its brokers and then its features (braid"
                                + " features upgrade, or kafka-features.sh)");
            default -> error.exception(error.message() + " transactional id=" + transactionalId);
        };
    }

    private RuntimeException fenced() {
        return new ProducerFencedException("another producer has taken transactional id " + transactionalId
                + ", or the cluster aborted a transaction that was open for more than " + timeout.toMillis()
                + " ms; the uncommitted transaction is aborted, and you must close this producer");
    }

    /** Returns the exception for a transaction that can only be aborted. */
    static RuntimeException abortable(RuntimeException cause) {
        return new TransactionAbortableException(
                "the transaction failed; abort it and repeat its work in a new one; cause: " + cause, cause);
    }

    static ApiException tooManyTopics(String topic) {
        return new ApiException("the producer has no memory for topic " + topic
                + " until a transaction ends; use fewer topics in one transaction, or increase the heap");
    }
}
