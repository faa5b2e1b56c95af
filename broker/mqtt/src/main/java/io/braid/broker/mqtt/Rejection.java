package io.braid.broker.mqtt;

import io.braid.broker.token.InvalidTokenException;
import io.braid.protocol.keys.KeyReadException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The failure of a packet or a connection, as the client learns of it. It has no stack trace. */
final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(Rejection.class);

    final Reason reason;

    Rejection(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    /** Translates any failure of the node's services. */
    static Rejection of(Throwable failure) {
        Throwable cause = Errors.maybeUnwrapException(failure);
        if (cause instanceof Rejection known) {
            return known;
        } else if (cause instanceof KeyReadException read) {
            return of(read.error(), read.getMessage());
        } else if (cause instanceof InvalidTokenException) {
            return Reason.BAD_CREDENTIALS.because(cause.getMessage());
        } else if (cause instanceof ApiException) {
            return of(Errors.forException(cause), cause.getMessage());
        } else if (!(cause instanceof RejectedExecutionException || cause instanceof CancellationException)) {
            LOG.error("event=mqtt_failed", cause);
        }
        return Reason.BUSY.because("the broker could not complete the operation; retry later");
    }

    /** Only errors after which nothing was stored yield another reason than {@link Reason#BUSY}. */
    static Rejection of(Errors error, String message) {
        Reason reason = switch (error) {
            case TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED -> Reason.NOT_AUTHORIZED;
            case INVALID_RECORD -> Reason.INVALID_PAYLOAD;
            case MESSAGE_TOO_LARGE,
                    RECORD_LIST_TOO_LARGE,
                    POLICY_VIOLATION,
                    INVALID_TIMESTAMP,
                    INVALID_TOPIC_EXCEPTION -> Reason.NOT_ACCEPTED;
            default -> Reason.BUSY;
        };
        return reason.because(message == null || message.isEmpty() ? error.message() : message);
    }

    /** Returns whether the operation may succeed later, or may even have succeeded. */
    boolean isTemporary() {
        return reason == Reason.BUSY || reason == Reason.TAKEN_OVER;
    }

    String summary() {
        return printable(getMessage());
    }

    /** Returns a text that fits in a packet and a log line, whatever input it quotes. */
    static String printable(String message) {
        StringBuilder text = new StringBuilder();
        message.chars().limit(400).forEach(c -> text.append(c < ' ' || c > '~' || c == '"' ? '?' : (char) c));
        return text.toString();
    }
}
