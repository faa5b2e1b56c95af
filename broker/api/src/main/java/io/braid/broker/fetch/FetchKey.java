package io.braid.broker.fetch;

import org.apache.kafka.common.Uuid;

/**
 * Identifies a fetched partition by topic id (Fetch version 13 and later; the name is empty) or by name (the id is
 * zero).
 */
record FetchKey(Uuid topicId, String topic, int partition) {
    FetchKey withPartition(int other) {
        return new FetchKey(topicId, topic, other);
    }

    boolean byId() {
        return topic.isEmpty();
    }
}
