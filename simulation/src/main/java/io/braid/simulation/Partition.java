package io.braid.simulation;

import io.braid.image.TopicImage;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/** A partition of one incarnation of a topic. */
record Partition(Uuid topicId, int index) {
    static List<Partition> allOf(TopicImage topic) {
        return IntStream.range(0, topic.partitionCount())
                .mapToObj(index -> new Partition(topic.id(), index))
                .toList();
    }

    @Override
    public String toString() {
        return topicId.toString().substring(0, 4) + "-" + index;
    }
}
