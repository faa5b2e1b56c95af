package io.braid.protocol.fetch;

import java.util.Comparator;
import org.apache.kafka.common.Uuid;

/** Identifies a fetched partition either by topic id (the name is empty) or by name (the id is zero). */
public record FetchKey(Uuid topicId, String topic, int partition) implements FetchTarget, Comparable<FetchKey> {
    private static final Comparator<FetchKey> ORDER = Comparator.comparingInt(FetchKey::partition)
            .thenComparing(FetchKey::topicId)
            .thenComparing(FetchKey::topic);

    public static FetchKey of(boolean byId, Uuid topicId, String topic, int partition) {
        return byId ? new FetchKey(topicId, "", partition) : new FetchKey(Uuid.ZERO_UUID, topic, partition);
    }

    /** Lets hash maps search colliding keys in logarithmic time. */
    @Override
    public int compareTo(FetchKey other) {
        return ORDER.compare(this, other);
    }

    public FetchKey withPartition(int other) {
        return new FetchKey(topicId, topic, other);
    }

    public boolean byId() {
        return topic.isEmpty();
    }
}
