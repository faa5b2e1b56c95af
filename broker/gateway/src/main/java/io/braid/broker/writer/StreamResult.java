package io.braid.broker.writer;

import io.braid.image.TopicImage;
import io.braid.protocol.stream.StreamStatus;
import io.braid.protocol.stream.StreamStatus.Outcome;

/**
 * The result of an operation on a stream.
 *
 * @param topic null if the outcome is {@code NOT_FOUND}, unless the stream has expired and its topic still exists
 */
public record StreamResult(TopicImage topic, StreamStatus status) {
    static final StreamResult NOT_FOUND = new StreamResult(null, StreamStatus.NOT_FOUND);

    public Outcome outcome() {
        return status.outcome();
    }

    /** Replaces the outcome of a query that found the stream. */
    StreamResult as(Outcome other) {
        return outcome() == Outcome.NOT_FOUND ? this : new StreamResult(topic, status.with(other));
    }
}
