package io.braid.broker.transaction;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/** A partition in which a transaction has batches but no marker yet. */
public record OpenPartition(Uuid topicId, int partition) {
    public OpenPartition {
        Objects.requireNonNull(topicId);
    }
}
