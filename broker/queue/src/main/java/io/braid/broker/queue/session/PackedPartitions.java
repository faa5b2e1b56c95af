package io.braid.broker.queue.session;

import io.braid.broker.share.PartitionBits;
import io.braid.broker.share.QueueId;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/** The partitions of a session that have no {@link SessionPartition}, at one bit each. Each is either idle or due for a visit. Owned by the session. */
final class PackedPartitions {
    private static final int TOPIC_BYTES = 320;

    private record OfTopic(PartitionBits idle, PartitionBits due) {
        long heapBytes() {
            return idle.isEmpty() && due.isEmpty() ? 0 : TOPIC_BYTES + idle.heapBytes() + due.heapBytes();
        }
    }

    private final Map<Uuid, OfTopic> topics = new HashMap<>();
    private final Set<Uuid> dueTopics = new LinkedHashSet<>();
    private long heapBytes;

    boolean contains(QueueId id) {
        OfTopic topic = topics.get(id.topicId());
        return topic != null && (topic.idle.contains(id.partition()) || topic.due.contains(id.partition()));
    }

    void addIdle(QueueId id) {
        change(id.topicId(), topic -> topic.idle.add(id.partition()));
    }

    void addDue(QueueId id) {
        change(id.topicId(), topic -> topic.due.add(id.partition()));
    }

    void remove(QueueId id) {
        change(id.topicId(), topic -> topic.idle.remove(id.partition()) || topic.due.remove(id.partition()));
    }

    /** Makes a partition due if it is idle, and returns whether it was. */
    boolean wake(QueueId id) {
        return change(id.topicId(), topic -> topic.idle.remove(id.partition()) && topic.due.add(id.partition()));
    }

    void wakeAll(Uuid topicId) {
        change(topicId, topic -> {
            topic.idle.drainTo(topic.due);
            return true;
        });
    }

    boolean hasDue() {
        return !dueTopics.isEmpty();
    }

    /** Removes and returns a due partition. Topics take turns. */
    QueueId takeDue(String group) {
        Uuid topicId = dueTopics.iterator().next();
        dueTopics.remove(topicId);
        return change(topicId, topic -> new QueueId(group, topicId, topic.due.take()));
    }

    void clear() {
        topics.clear();
        dueTopics.clear();
        heapBytes = 0;
    }

    boolean isEmpty() {
        return topics.isEmpty();
    }

    long heapBytes() {
        return heapBytes;
    }

    private <T> T change(Uuid topicId, Function<OfTopic, T> change) {
        OfTopic topic = topics.computeIfAbsent(topicId, any -> new OfTopic(new PartitionBits(), new PartitionBits()));
        heapBytes -= topic.heapBytes();
        T result = change.apply(topic);
        heapBytes += topic.heapBytes();
        if (topic.due.isEmpty()) {
            dueTopics.remove(topicId);
        } else {
            dueTopics.add(topicId);
        }
        if (topic.heapBytes() == 0) {
            topics.remove(topicId);
        }
        return result;
    }
}
