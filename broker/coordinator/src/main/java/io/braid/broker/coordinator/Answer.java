package io.braid.broker.coordinator;

import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/** A response and its destination, held until the records that it depends on are committed. Immutable. */
public final class Answer<R> {
    private final Reply<R> to;
    private final R answer;
    private final Errors error;

    private Answer(Reply<R> to, R answer, Errors error) {
        this.to = Objects.requireNonNull(to);
        this.answer = answer;
        this.error = error;
    }

    public static <R> Answer<R> of(Reply<R> to, R answer) {
        return new Answer<>(to, Objects.requireNonNull(answer), Errors.NONE);
    }

    public static <R> Answer<R> failure(Reply<R> to, Errors error) {
        return new Answer<>(to, null, error);
    }

    /** Sends the response. Call this only after the records that it depends on are committed. */
    public void send() {
        if (error == Errors.NONE) {
            to.send(answer);
        } else {
            to.fail(error);
        }
    }

    /** Sends the error {@code why} instead, because the records that the response depends on were not committed. */
    public void fail(Errors why) {
        to.fail(why);
    }
}
