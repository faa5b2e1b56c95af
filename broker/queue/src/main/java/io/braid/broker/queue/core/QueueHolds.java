package io.braid.broker.queue.core;

import io.braid.broker.share.QueueId;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.retention.RetentionHolds;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntToLongFunction;
import org.agrona.collections.Long2LongHashMap;
import org.apache.kafka.common.Uuid;

/**
 * The first offsets that the queues of one shard still need. Filled on the shard thread, and thread-safe afterward.
 * Workers only raise these offsets, so an outdated one holds more records than necessary.
 */
final class QueueHolds implements RetentionHolds {
    /** One group's positions in one topic. */
    private static final class Positions {
        final Long2LongHashMap byStoredAs = new Long2LongHashMap(NOTHING);

        /** The cursors of the partitions without an entry above. */
        IntToLongFunction packed = storedAs -> WideTopic.UNKNOWN;

        /** The first partition that starts at offset 0 unless it has a position. */
        int firstUnread = Integer.MAX_VALUE;
    }

    private final ClusterImage image;
    private final Map<Uuid, Map<String, Positions>> byTopic = new HashMap<>();
    private final Map<String, Long> byViewPrefix = new HashMap<>();

    QueueHolds(ClusterImage image) {
        this.image = image;
    }

    /** Sets the position of a stored id. A later call replaces it. */
    void put(QueueId id, long offset) {
        image.topic(id.topicId())
                .flatMap(TopicImage::asView)
                .ifPresentOrElse(
                        view -> byViewPrefix.merge(view.prefix(), offset, Math::min),
                        () -> of(id.group(), id.topicId()).byStoredAs.put(id.partition(), offset));
    }

    /** Adds a thread-safe view of a wide topic's cursors. A copy for each check would multiply their memory. */
    void addPacked(String group, Uuid topicId, IntToLongFunction cursors) {
        of(group, topicId).packed = cursors;
    }

    /** Holds all records of the partitions from {@code first} on that have no position. */
    void addUnread(String group, TopicImage topic, int first) {
        Positions positions = of(group, topic.id());
        positions.firstUnread = Math.min(positions.firstUnread, first);
    }

    private Positions of(String group, Uuid topicId) {
        return byTopic.computeIfAbsent(topicId, any -> new HashMap<>(2)).computeIfAbsent(group, any -> new Positions());
    }

    @Override
    public long offset(Uuid topicId, int storedAs) {
        long first = NOTHING;
        for (Positions positions : byTopic.getOrDefault(topicId, Map.of()).values()) {
            long offset = positions.byStoredAs.get(storedAs);
            offset = offset == NOTHING ? positions.packed.applyAsLong(storedAs) : offset;
            if (offset == WideTopic.UNKNOWN) {
                offset = partitionOf(topicId, storedAs) >= positions.firstUnread ? 0 : NOTHING;
            }
            first = Math.min(first, offset);
        }
        return first;
    }

    private int partitionOf(Uuid topicId, int storedAs) {
        return image.peekTopic(topicId)
                .map(topic -> topic.relocations().partitionOf(storedAs))
                .orElse(-1);
    }

    @Override
    public long logOffset(Uuid topicId) {
        if (byViewPrefix.isEmpty()) {
            return NOTHING;
        }
        // A topic that is newer than the image may have any prefix.
        String name = image.peekTopic(topicId).map(TopicImage::name).orElse(null);
        return byViewPrefix.entrySet().stream()
                .filter(view -> name == null || name.startsWith(view.getKey()))
                .mapToLong(Map.Entry::getValue)
                .reduce(NOTHING, Math::min);
    }
}
