package io.braid.broker.share;

import io.braid.broker.share.QueueStatus.StuckKey;
import java.util.List;

/**
 * A bounded summary of a group's queues. Each list has the most urgent entries first, and may be truncated. Immutable.
 *
 * @param totals covers all queues that the caller may describe, including those that the lists omit
 * @param stuck omits the topics that the caller may not read
 * @param incomplete the reason why the report omits some shards, or ""
 */
public record QueueReport(
        QueueTotals totals,
        List<NamedTotals> topics,
        List<Partition> partitions,
        List<Stuck> stuck,
        String incomplete) {
    public static final QueueReport EMPTY = new QueueReport(QueueTotals.NONE, List.of(), List.of(), List.of(), "");

    /** One queue; see {@link QueueStatus}. */
    public record Partition(String topic, int partition, long startOffset, QueueTotals totals, String problem) {}

    /** A stuck key with its queue. */
    public record Stuck(String topic, int partition, StuckKey key) {}

    public QueueReport {
        topics = List.copyOf(topics);
        partitions = List.copyOf(partitions);
        stuck = List.copyOf(stuck);
    }

    /** Returns the error message for a group without queues in a topic, or in any topic if {@code topic} is "". */
    public static String notFound(String group, String topic) {
        return "share group " + group + " has no queues" + (topic.isEmpty() ? "" : " in topic " + topic)
                + "; a queue appears with its first fetch";
    }

    /** Returns whether all shards responded, and none has a queue. */
    public boolean isEmpty() {
        return totals.partitions() == 0 && incomplete.isEmpty();
    }
}
