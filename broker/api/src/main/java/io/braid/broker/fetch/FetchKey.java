package io.braid.broker.fetch;

import java.util.Comparator;
import org.apache.kafka.common.Uuid;

/**
 * Identifies a fetched partition by topic id (Fetch version 13 and later; the name is empty) or by name (the id is
 * zero).
 */
record FetchKey(Uuid topicId, String topic, int partition) implements Comparable<FetchKey> {
    private static final Comparator<FetchKey> ORDER = Comparator.comparingInt(FetchKey::partition)
            .thenComparing(FetchKey::topicId)
            .thenComparing(FetchKey::topic);

    /** Lets hash maps search colliding keys in logarithmic time. */
    @Override
    public int compareTo(FetchKey other) {
        return ORDER.compare(this, other);
    }

    FetchKey withPartition(int other) {
        return new FetchKey(topicId, topic, other);
    }

    boolean byId() {
        return topic.isEmpty();
    }
}
