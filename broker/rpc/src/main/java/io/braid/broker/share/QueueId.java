package io.braid.broker.share;

import io.braid.image.CopyKey;
import java.util.Comparator;
import org.apache.kafka.common.Uuid;

/** Identifies a queue: one share group's delivery state for one partition. Kafka calls it a share-partition. */
public record QueueId(String group, Uuid topicId, int partition) implements Comparable<QueueId> {
    private static final Comparator<QueueId> ORDER = Comparator.comparingInt(QueueId::partition)
            .thenComparing(QueueId::topicId)
            .thenComparing(QueueId::group, Comparator.nullsFirst(Comparator.naturalOrder()));

    /** Returns the id under which a shard stores a group's queue for one copy of a partition. */
    public static QueueId stored(String group, CopyKey copy) {
        return new QueueId(group, copy.topicId(), copy.storedAs());
    }

    /** Lets hash maps search colliding keys in logarithmic time. */
    @Override
    public int compareTo(QueueId other) {
        return ORDER.compare(this, other);
    }
}
