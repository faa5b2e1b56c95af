package io.braid.client.consumer.group;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * The topic metadata that a membership needs. Immutable.
 *
 * @param id {@link Uuid#ZERO_UUID} if the broker does not support topic ids
 */
record KnownTopic(String name, Uuid id, int partitionCount) {
    KnownTopic {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(id, "id");
    }
}
