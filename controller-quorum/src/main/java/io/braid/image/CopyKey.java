package io.braid.image;

import io.braid.image.placement.Location;
import io.braid.image.placement.Relocation;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** Identifies a copy of a partition within its shard. Its number is not the one that clients use; see {@link Location}. */
public record CopyKey(Uuid topicId, int storedAs) implements Comparable<CopyKey> {
    public static CopyKey at(Uuid topicId, Location location) {
        return new CopyKey(topicId, location.storedAs());
    }

    public Location locationIn(int shardId) {
        return new Location(shardId, storedAs);
    }

    /** Returns the exception that mentions this copy's partition. */
    public Optional<Relocation> relocationIn(ClusterImage image) {
        return image.topic(topicId).map(topic -> topic.relocations().of(storedAs));
    }

    /** Returns the exception whose move is filling this copy. */
    public Optional<Relocation> incomingIn(ClusterImage image) {
        return relocationIn(image)
                .filter(found -> found.incoming()
                        .filter(copy -> copy.storedAs() == storedAs)
                        .isPresent());
    }

    /** Returns whether the topic exists, but clients do not use this copy. */
    public boolean isHiddenIn(ClusterImage image) {
        return image.topic(topicId)
                .filter(topic -> topic.partitionAt(storedAs) < 0)
                .isPresent();
    }

    @Override
    public int compareTo(CopyKey other) {
        int byTopic = topicId.compareTo(other.topicId);
        return byTopic != 0 ? byTopic : Integer.compare(storedAs, other.storedAs);
    }
}
