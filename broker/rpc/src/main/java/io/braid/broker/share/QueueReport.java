package io.braid.broker.share;

import io.braid.broker.share.QueueStatus.StuckKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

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

    /** Returns the indexes of the stuck keys with an exact count, which are sent separately so that older releases skip them. */
    public List<Integer> countedKeys() {
        return IntStream.range(0, stuck.size())
                .filter(i -> stuck.get(i).key().counted())
                .boxed()
                .toList();
    }

    /** Restores the result of {@link #countedKeys} after decoding. */
    public QueueReport withCountedKeys(List<Integer> indexes) {
        List<Stuck> marked = new ArrayList<>();
        for (Stuck one : stuck) {
            marked.add(new Stuck(
                    one.topic(),
                    one.partition(),
                    one.key().withWaiting(one.key().waiting(), indexes.contains(marked.size()))));
        }
        return new QueueReport(totals, topics, partitions, marked, incomplete);
    }
}
