package io.braid.broker.fetch;

import io.braid.image.TopicImage;
import io.braid.protocol.fetch.FetchKey;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * The {@link PackedTopic}s of one session, and the backlog of their partitions that wait to be read. Topics take turns
 * in the backlog. Owned by the connection's event loop.
 */
final class PackedTopics {
    /** A narrower topic would not repay the fixed costs of packing. */
    private static final int MIN_TOPIC_PARTITIONS = 64;

    private final FetchSession session;

    /** Indexed by the key of partition 0. */
    private final Map<FetchKey, PackedTopic> topics = new LinkedHashMap<>();

    private final ArrayDeque<PackedTopic> backlog = new ArrayDeque<>(1);
    private final Queue<PackedTopic> signaled = new ConcurrentLinkedQueue<>(); // shard threads add to it
    private long heapBytes;

    PackedTopics(FetchSession session) {
        this.session = session;
    }

    Collection<PackedTopic> all() {
        return topics.values();
    }

    long heapBytes() {
        return heapBytes;
    }

    /** Returns the topic that contains a partition, or null. */
    PackedTopic find(FetchKey key) {
        PackedTopic topic = topics.isEmpty() ? null : topics.get(key.withPartition(0));
        return topic != null && topic.positions().contains(key.partition()) ? topic : null;
    }

    /** Adds a partition and returns its topic, or returns null if the partition cannot be packed. */
    PackedTopic add(FetchKey key, TopicImage image) {
        if (image.partitionCount() < MIN_TOPIC_PARTITIONS || image.isView() || image.hasMoved(key.partition())) {
            return null;
        }
        PackedTopic topic = topics.computeIfAbsent(
                key.withPartition(0), first -> new PackedTopic(session, signaled, first, image.id()));
        if (!topic.id().equals(image.id())) {
            return null; // the session still has partitions of a deleted topic with the same name
        }
        heapBytes -= topic.heapBytes();
        topic.add(key.partition(), image);
        heapBytes += topic.heapBytes();
        return topic;
    }

    void remove(PackedTopic topic, int partition) {
        heapBytes -= topic.heapBytes();
        topic.positions().remove(partition);
        topic.compactQueue();
        heapBytes += topic.heapBytes();
        if (topic.positions().size() == 0) {
            topics.remove(topic.key(0));
            if (backlog.size() > 2 * topics.size()) {
                backlog.removeIf(queued -> queued.positions().size() == 0);
            }
        }
    }

    /** Visits the partitions that shards have signaled since the last call. */
    void drainSignals(Consumer<FetchKey> action) {
        // A topic that is signaled again waits for the next call, so that producers cannot prolong this one.
        for (int left = signaled.size(); left > 0; left--) {
            PackedTopic topic = signaled.remove();
            topic.takeSignaled().forEachInt(partition -> action.accept(topic.key(partition)));
        }
    }

    boolean hasBacklog() {
        return !backlog.isEmpty();
    }

    /** Appends a partition to the backlog unless it is missing or already there. */
    void enqueue(FetchKey key) {
        PackedTopic topic = topics.get(key.withPartition(0));
        if (topic != null) {
            boolean hadQueued = topic.hasQueued();
            topic.enqueue(key.partition());
            if (!hadQueued && topic.hasQueued()) {
                backlog.add(topic);
            }
        }
    }

    /** Removes and returns the next partition of the backlog, or returns null. */
    FetchKey dequeue() {
        FetchKey next = null;
        while (next == null && hasBacklog()) {
            PackedTopic topic = backlog.remove();
            next = topic.dequeue();
            if (topic.hasQueued()) {
                backlog.add(topic);
            }
        }
        return next;
    }
}
