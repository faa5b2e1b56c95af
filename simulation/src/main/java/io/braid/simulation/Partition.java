package io.braid.simulation;

import io.braid.image.ClusterImage;
import io.braid.image.Location;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/** A partition of one incarnation of a topic. Inside a shard, the index is the stored number of a copy. */
record Partition(Uuid topicId, int index) {
    static List<Partition> allOf(TopicImage topic) {
        return IntStream.range(0, topic.partitionCount())
                .mapToObj(index -> new Partition(topic.id(), index))
                .toList();
    }

    /** Returns the name of one of this partition's copies in its shard. */
    Partition at(Location location) {
        return new Partition(topicId, location.storedAs());
    }

    /** Returns the name of this partition in the shard of its home. */
    Partition storedIn(ClusterImage image) {
        return image.topic(topicId)
                .map(topic -> new Partition(topicId, topic.storedAs(index)))
                .orElse(this);
    }

    @Override
    public String toString() {
        return topicId.toString().substring(0, 4) + "-" + index;
    }
}
