package io.braid.broker.http.api;

import io.braid.protocol.stream.NamedProducer;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Parses the headers with which a client makes its retries idempotent. Stateless. */
public final class ProducerHeaders {
    /** The largest integer that JavaScript represents exactly. */
    private static final long MAX_NUMBER = (1L << 53) - 1;

    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,15}");

    private ProducerHeaders() {}

    /** Returns the producer, given a function that looks a header up by name. */
    public static Optional<NamedProducer> parse(Function<String, Optional<String>> headers) {
        Optional<String> id = headers.apply("Producer-Id");
        Optional<Long> epoch = headers.apply("Producer-Epoch").map(text -> number("Producer-Epoch", text));
        Optional<Long> sequence = headers.apply("Producer-Seq").map(text -> number("Producer-Seq", text));
        if (id.isPresent() != epoch.isPresent() || id.isPresent() != sequence.isPresent()) {
            throw HttpError.invalid(
                    "a producer header is missing; send Producer-Id, Producer-Epoch and Producer-Seq together");
        }
        if (id.isPresent() && id.get().isEmpty()) {
            throw HttpError.invalid("Producer-Id is empty; give the producer a unique name");
        }
        return id.map(name -> NamedProducer.of(name, epoch.get(), sequence.get()));
    }

    /** Rejects an append that may be the retry of a forgotten producer. */
    public static HttpError unknownProducer(HttpResponseStatus status, long epoch) {
        return new HttpError(
                        status,
                        "UNKNOWN_PRODUCER",
                        "the partition has forgotten producers with epochs up to " + epoch
                                + ", so it cannot recognize a retry; if this data is not stored yet, send it with a higher Producer-Epoch and Producer-Seq 0")
                .with("producer-epoch", Long.toString(epoch));
    }

    private static long number(String name, String text) {
        if (!NUMBER.matcher(text).matches() || Long.parseLong(text) > MAX_NUMBER) {
            throw HttpError.invalid(name + ": \"" + text + "\" is not an integer from 0 to " + MAX_NUMBER
                    + " without a sign or leading zeros");
        }
        return Long.parseLong(text);
    }
}
