package io.braid.broker.authentication;

import org.apache.kafka.common.errors.SaslAuthenticationException;

/** An authentication failure whose message reveals nothing about users or passwords, so the client receives it. */
final class ExplainedFailureException extends SaslAuthenticationException {
    private static final long serialVersionUID = 1L;

    ExplainedFailureException(String message) {
        super(message);
    }
}
