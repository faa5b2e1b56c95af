package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Fetches the committed offsets of a set of partitions, one page at a time. Owned by the member's event loop; does no
 * I/O.
 */
final class CommittedQuery {
    static final int MAX_PARTITIONS = 10_000;

    final long deadlineNs;

    /** The ids of the topics that the caller has identified. */
    final Map<String, Uuid> ids = new HashMap<>();

    private final List<TopicPartition> left;
    private final Map<TopicPartition, OffsetAndMetadata> found = new HashMap<>();
    private Optional<RuntimeException> failure = Optional.empty();

    CommittedQuery(PartitionSet partitions, long deadlineNs) {
        this.left = new ArrayList<>(partitions.toTopicPartitions());
        this.deadlineNs = deadlineNs;
    }

    boolean done() {
        return left.isEmpty() || failure.isPresent();
    }

    Optional<RuntimeException> failure() {
        return failure;
    }

    Map<TopicPartition, OffsetAndMetadata> found() {
        return found;
    }

    void fail(RuntimeException reason) {
        failure = failure.or(() -> Optional.of(reason));
    }

    /** Returns the partitions to request next. The result is the same until {@link #onFound} is called. */
    List<TopicPartition> next() {
        return List.copyOf(left.subList(Math.max(0, left.size() - MAX_PARTITIONS), left.size()));
    }

    /** Processes the response for one page. Returns true if any partition must be retried after a backoff. */
    boolean onFound(
            List<TopicPartition> piece, Errors groupError, Map<TopicPartition, OffsetMessages.Fetched> response) {
        if (groupError != Errors.NONE) {
            return isRetriable(groupError);
        }
        left.subList(left.size() - piece.size(), left.size()).clear();
        boolean again = false;
        for (TopicPartition partition : piece) {
            OffsetMessages.Fetched one = response.getOrDefault(
                    partition, new OffsetMessages.Fetched(Errors.UNKNOWN_SERVER_ERROR, Optional.empty()));
            if (one.error() == Errors.NONE) {
                one.offset().ifPresent(offset -> found.put(partition, offset));
            } else if (isRetriable(one.error())) {
                again = true;
                left.add(partition);
            }
        }
        return again;
    }

    /**
     * Returns whether an error is retriable, and otherwise fails the query. A stale member epoch is retriable, because
     * the member updates it.
     */
    private boolean isRetriable(Errors error) {
        boolean passes = error == Errors.STALE_MEMBER_EPOCH
                || error == Errors.UNKNOWN_MEMBER_ID
                || error.exception() instanceof RetriableException;
        if (!passes) {
            fail(error.exception());
        }
        return passes;
    }
}
