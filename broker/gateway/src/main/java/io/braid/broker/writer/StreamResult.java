package io.braid.broker.writer;

import io.braid.image.TopicImage;
import io.braid.protocol.stream.StreamStatus;
import io.braid.protocol.stream.StreamStatus.Outcome;

/**
 * The result of an operation on a stream.
 *
 * @param topic null if the outcome is {@code NOT_FOUND}, unless the stream has expired and its topic still exists
 * @param epoch the leader epoch of the status's end offset, or -1
 */
public record StreamResult(TopicImage topic, StreamStatus status, int epoch) {
    static final StreamResult NOT_FOUND = new StreamResult(null, StreamStatus.NOT_FOUND, -1);

    public Outcome outcome() {
        return status.outcome();
    }

    /** Replaces the outcome of a query that found the stream. */
    public StreamResult as(Outcome other) {
        return outcome() == Outcome.NOT_FOUND ? this : new StreamResult(topic, status.with(other), epoch);
    }
}
