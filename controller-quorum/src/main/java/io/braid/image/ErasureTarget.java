package io.braid.image;

import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.config.DeadLetterOwner;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;

/**
 * A topic from which an erasure removes records.
 *
 * @param ends for each partition, the offset from which records are unaffected; sorted, and without empty partitions
 */
public record ErasureTarget(Kind kind, String name, Uuid topicId, List<End> ends) {
    public static final String ACCEPTS_LETTERS = "errors.deadletterqueue.group.enable";

    /** The default of the prefix that every dead-letter topic needs. */
    private static final String LETTER_PREFIX = "dlq.";

    private static final Comparator<End> BY_PARTITION = Comparator.comparingInt(End::partition);

    /** The order is persisted. */
    public enum Kind {
        /** The records with the erased keys. */
        KEYS,
        /** The dead letters of the erased records. */
        DEAD_LETTERS,
        /** A standby's copy of an erased topic, which is deleted when the erasure starts. */
        COPY
    }

    public record End(int partition, long offset) {}

    public ErasureTarget {
        ends = ends.stream()
                .filter(end -> end.offset() > 0)
                .sorted(BY_PARTITION)
                .toList();
    }

    /** Returns a target with all records of a topic. */
    public static ErasureTarget entire(Kind kind, TopicImage topic) {
        return new ErasureTarget(
                kind,
                topic.name(),
                topic.id(),
                IntStream.range(0, topic.partitionCount())
                        .mapToObj(partition -> new End(partition, Long.MAX_VALUE))
                        .toList());
    }

    /**
     * Returns the topics that accept dead letters or that a group names for them, in name order. It includes all topics
     * with the default prefix, which may have accepted some earlier.
     */
    public static List<TopicImage> deadLetterTopics(ClusterImage image) {
        Predicate<Configs> accepts = configs ->
                Boolean.parseBoolean(configs.getOrDefault(ACCEPTS_LETTERS, "").trim());
        Map<String, TopicImage> found = new TreeMap<>();
        Consumer<TopicImage> add = topic -> found.put(topic.name(), topic);
        image.topicsWithShape(topic -> accepts.test(topic.configs())).forEach(add);
        image.prefixRules()
                .outermostPrefixes(accepts)
                .forEach(prefix -> image.topicsWithPrefix(prefix).forEach(add));
        image.topicsWithPrefix(LETTER_PREFIX).forEach(add);
        image.forEachConfig(config -> {
            if (config.is(ConfigResourceType.GROUP)) {
                image.topic(DeadLetterOwner.topicIn(config.configs())).ifPresent(add);
            }
        });
        return found.values().stream().filter(TopicImage::storesUserRecords).toList();
    }

    public ErasureTarget withEnds(List<End> newEnds) {
        return new ErasureTarget(kind, name, topicId, newEnds);
    }

    /** Returns 0 for an unaffected partition. */
    public long endOffset(int partition) {
        int at = Collections.binarySearch(ends, new End(partition, 0), BY_PARTITION);
        return at < 0 ? 0 : ends.get(at).offset();
    }
}
