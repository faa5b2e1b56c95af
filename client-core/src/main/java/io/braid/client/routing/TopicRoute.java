package io.braid.client.routing;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * Routing information for the partitions of a topic, either as placement rules ({@link PlacedTopic}) or per partition
 * ({@link ListedTopic}). Immutable.
 */
public abstract class TopicRoute {
    private final String name;
    private final Uuid id;
    private final int partitionCount;

    TopicRoute(String name, Uuid id, int partitionCount) {
        if (partitionCount < 1) {
            throw new IllegalArgumentException(
                    "topic " + name + " must have at least one partition, but has " + partitionCount);
        }
        this.name = Objects.requireNonNull(name, "name");
        this.id = Objects.requireNonNull(id, "id");
        this.partitionCount = partitionCount;
    }

    public final String name() {
        return name;
    }

    /** Returns the topic id, or {@link Uuid#ZERO_UUID} if the broker does not support topic ids. */
    public final Uuid id() {
        return id;
    }

    public final int partitionCount() {
        return partitionCount;
    }

    abstract int leader(int partition, ShardTable shards);

    abstract int leaderEpoch(int partition, ShardTable shards);

    /** Returns whether a partition has no known leader, which a Metadata request may resolve. */
    abstract boolean incomplete(ShardTable shards);
}
