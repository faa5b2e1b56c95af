package io.braid.client.consumer;

import io.braid.client.consumer.OffsetRequests.Result;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;

/** Looks up start offsets, end offsets and offsets by timestamp for the application. Blocks like {@link Waits}. */
record LogOffsets(ConsumerParts parts) {

    /** @param which {@link OffsetRequests#EARLIEST} or {@link OffsetRequests#LATEST} */
    Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions, long which) {
        Map<TopicPartition, Long> queries = new HashMap<>();
        partitions.forEach(partition -> queries.put(partition, which));
        Map<TopicPartition, Long> ends = new HashMap<>();
        search(queries).forEach((partition, response) -> ends.put(partition, response.offset()));
        return ends;
    }

    /** See {@link Consumer#offsetsForTimes}. */
    Map<TopicPartition, OffsetAndTimestamp> atTimes(Map<TopicPartition, Long> timestampsMs) {
        timestampsMs.forEach((partition, timestamp) -> {
            if (timestamp < 0) {
                throw new IllegalArgumentException(
                        "the timestamp must not be negative: " + timestamp + " for " + partition);
            }
        });
        Map<TopicPartition, OffsetAndTimestamp> found = new HashMap<>();
        search(timestampsMs).forEach((partition, response) -> {
            if (response.offset() >= 0) {
                Optional<Integer> epoch =
                        response.leaderEpoch() < 0 ? Optional.empty() : Optional.of(response.leaderEpoch());
                found.put(partition, new OffsetAndTimestamp(response.offset(), response.timestampMs(), epoch));
            }
        });
        return found;
    }

    private Map<TopicPartition, Result> search(Map<TopicPartition, Long> queries) {
        parts.checkMayWait();
        return parts.waits.await(OffsetSearch.start(
                parts.cluster,
                parts.config.isolation(),
                queries,
                parts.config.apiTimeout().toNanos()));
    }
}
