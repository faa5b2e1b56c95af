package io.braid.broker.http.group;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.operations.GroupPartition;
import io.braid.broker.operations.PartitionOperations;
import io.braid.image.ClusterImage;
import io.braid.protocol.json.Fields;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * The differences between a group's lag and the records that it can still read. The lag includes deleted records, and
 * omits partitions without a committed offset. Immutable.
 *
 * @param all whether the rows are all of the group's partitions
 * @param starts the log start offsets, as far as the leaders have responded
 */
record LagGaps(Collection<GroupPartition> rows, boolean all, Map<TopicPartition, ListOffsetsPartitionResponse> starts) {

    static CompletableFuture<LagGaps> find(
            Client client, ClusterImage image, Collection<GroupPartition> rows, boolean all) {
        // The lag of a view counts only records that exist.
        List<TopicPartition> behind = rows.stream()
                .filter(row -> row.lag().or(row::end).orElse(0L) > 0)
                .map(GroupPartition::name)
                .filter(name -> image.topic(name.topic())
                        .filter(topic -> !topic.isView())
                        .isPresent())
                .toList();
        if (behind.isEmpty()) {
            return CompletableFuture.completedFuture(new LagGaps(rows, all, Map.of()));
        }
        var starts = new PartitionOperations(client)
                .offsets(
                        behind,
                        IsolationLevel.READ_UNCOMMITTED,
                        (name, query) -> query.setTimestamp(RecordSource.EARLIEST));
        return client.runtime()
                .orTimeout(starts, HttpLimits.MAX_BROKER_WAIT_MS)
                .exceptionally(failure -> Map.of())
                .thenApply(found -> new LagGaps(rows, all, found));
    }

    private long start(GroupPartition row) {
        return Optional.ofNullable(starts.get(row.name()))
                .filter(found -> found.errorCode() == Errors.NONE.code())
                .map(ListOffsetsPartitionResponse::offset)
                .orElse(0L);
    }

    /** Returns the part of a partition's lag that is deleted. The end may be older than the start. */
    long missed(GroupPartition row) {
        return row.committed()
                .map(offset ->
                        Math.min(Math.max(0, start(row) - offset), row.lag().orElse(0L)))
                .orElse(0L);
    }

    Fields fields() {
        long missed = rows.stream().mapToLong(this::missed).sum();
        long uncommitted = rows.stream()
                .filter(row -> row.committed().isEmpty() && row.end().orElse(Long.MAX_VALUE) > start(row))
                .count();
        return new Fields()
                .withIf(missed > 0, "missed", missed)
                .withIf(uncommitted > 0, "uncommittedPartitions", uncommitted)
                .withIf(all && rows.stream().allMatch(row -> row.committed().isEmpty()), "hasCommits", false);
    }
}
