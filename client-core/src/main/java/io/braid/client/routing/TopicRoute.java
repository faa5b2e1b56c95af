package io.braid.client.routing;

import io.braid.client.annotation.Internal;
import io.braid.protocol.keys.KeyPlacement;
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

    /** Null unless the topic has had {@code key.partitioner}, because a client may keep millions of topics. */
    private final KeyPlacement keys;

    TopicRoute(String name, Uuid id, KeyPlacement keys) {
        partitionCount = keys.partitionCount();
        if (partitionCount < 1) {
            throw new IllegalArgumentException(
                    "topic " + name + " must have at least one partition, but has " + partitionCount);
        }
        this.name = Objects.requireNonNull(name, "name");
        this.id = Objects.requireNonNull(id, "id");
        this.keys = keys.equals(KeyPlacement.unrestricted(partitionCount)) ? null : keys;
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

    /** Returns the rule that assigns keys to partitions. */
    @Internal
    public final KeyPlacement keyPlacement() {
        return keys != null ? keys : KeyPlacement.unrestricted(partitionCount);
    }

    abstract int leader(int partition, ShardTable shards);

    abstract int leaderEpoch(int partition, ShardTable shards);

    /** Returns whether a partition has no known leader, which a Metadata request may resolve. */
    abstract boolean incomplete(ShardTable shards);
}
