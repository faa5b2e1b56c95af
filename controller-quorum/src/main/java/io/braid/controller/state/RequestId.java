package io.braid.controller.state;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * Identifies a command so that it is applied exactly once. A client numbers its commands consecutively from 0, and
 * resends each with the same number until it gets a response.
 *
 * @param client a random id, unique to each run of a process
 * @param sequence the number of the command
 * @param acknowledgedBelow the client has the responses for all lower sequences, so their results may be discarded
 */
public record RequestId(Uuid client, long sequence, long acknowledgedBelow) {
    public RequestId {
        Objects.requireNonNull(client);
        if (acknowledgedBelow < 0 || sequence < acknowledgedBelow) {
            throw new IllegalArgumentException("sequence=" + sequence + " answeredBelow=" + acknowledgedBelow);
        }
    }
}
