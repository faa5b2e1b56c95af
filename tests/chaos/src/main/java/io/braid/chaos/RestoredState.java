package io.braid.chaos;

import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.measure.Wait;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** Records the offsets of a restored cluster, before new clients fence the old producers. Used by one thread. */
record RestoredState(ClusterAdmin admin, HistoryFile history, List<TopicPartition> partitions) {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_MS = 200;

    /** The growth of a partition that covers about ten transactions, so that some of them commit. */
    private static final int NEW_OFFSETS = 20;

    /** Records and returns the end offsets, after allowing the coordinators time to end the open transactions. */
    Map<TopicPartition, Long> recordPartitions() throws InterruptedException {
        Map<TopicPartition, Long> ends;
        long deadlineMs = history.nowMs() + TIMEOUT.toMillis();
        Map<TopicPartition, Long> stable;
        do {
            Thread.sleep(POLL_MS);
            ends = admin.endOffsets(partitions, IsolationLevel.READ_UNCOMMITTED);
            stable = admin.endOffsets(partitions, IsolationLevel.READ_COMMITTED);
        } while ((ends.isEmpty() || !ends.equals(stable)) && history.nowMs() < deadlineMs);
        if (ends.isEmpty() || stable.isEmpty()) {
            throw new KafkaException("cannot fetch the end offsets of the restored cluster");
        }
        for (TopicPartition partition : partitions) {
            add("partition", partition, ends.get(partition), "stable", stable.get(partition));
        }
        return ends;
    }

    void recordGroup(String group) {
        admin.groupOffsets(group)
                .orElseThrow(() -> new KafkaException("cannot fetch the restored offsets of " + group))
                .forEach((partition, committed) -> add("group", partition, committed.offset(), "g", group));
    }

    /** Waits until every partition has grown. After a timeout, the checker reports the missing writes. */
    void awaitGrowth(Map<TopicPartition, Long> ends) {
        Wait.forResult(
                TIMEOUT,
                POLL_MS,
                () -> admin.endOffsets(partitions, IsolationLevel.READ_COMMITTED),
                now -> partitions.stream()
                        .allMatch(each -> now.getOrDefault(each, 0L) >= ends.get(each) + NEW_OFFSETS));
    }

    private void add(String kind, TopicPartition partition, long offset, String field, Object value) {
        history.event(
                Op.RESTORE,
                kind,
                Map.of("topic", partition.topic(), "k", partition.partition(), "o", offset, field, value));
    }
}
