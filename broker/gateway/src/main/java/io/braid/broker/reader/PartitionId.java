package io.braid.broker.reader;

import io.braid.protocol.fetch.FetchTarget;
import org.apache.kafka.common.Uuid;

/** A partition of one incarnation of a topic. */
public record PartitionId(Uuid topicId, int partition) implements FetchTarget {
    /** Returns no name, because readers fetch by topic id. */
    @Override
    public String topic() {
        return "";
    }
}
