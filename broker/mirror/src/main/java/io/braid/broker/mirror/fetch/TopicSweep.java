package io.braid.broker.mirror.fetch;

import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/** Walks the partitions of topics in pages, and keeps only names, so that it retains no old image. Pure; one thread. */
final class TopicSweep {

    private final ArrayDeque<String> names = new ArrayDeque<>();
    private final ArrayDeque<String> prefixes = new ArrayDeque<>();
    /** The lowest name with the first prefix that has not been listed. */
    private String from = "";

    private int nextPartition;

    /** Starts over with all topics that have one of the prefixes. */
    void startAll(List<String> linkPrefixes) {
        names.clear();
        prefixes.clear();
        prefixes.addAll(linkPrefixes.isEmpty() ? List.of("") : linkPrefixes);
        from = "";
        nextPartition = 0;
    }

    void add(String topic) {
        names.add(topic);
    }

    int queuedTopics() {
        return names.size();
    }

    boolean isDone() {
        return names.isEmpty() && prefixes.isEmpty();
    }

    /** Visits the next partitions of the selected topics, and looks at no more than {@code limit} topics and partitions. */
    void advance(ClusterImage image, Predicate<TopicImage> selected, int limit, ObjIntConsumer<TopicImage> visitor) {
        int left = limit;
        while (left > 0 && !isDone()) {
            if (names.isEmpty()) {
                list(image, left);
                continue;
            }
            TopicImage topic = image.topic(names.element()).filter(selected).orElse(null);
            if (topic != null && nextPartition < topic.partitionCount()) {
                visitor.accept(topic, nextPartition++);
            }
            if (topic == null || nextPartition >= topic.partitionCount()) {
                names.remove();
                nextPartition = 0;
            }
            left--;
        }
    }

    private void list(ClusterImage image, int limit) {
        List<String> rest = image.topicNames(prefixes.element(), from);
        names.addAll(rest.subList(0, Math.min(limit, rest.size())));
        if (rest.size() > limit) {
            from = rest.get(limit);
        } else {
            prefixes.remove();
            from = "";
        }
    }
}
