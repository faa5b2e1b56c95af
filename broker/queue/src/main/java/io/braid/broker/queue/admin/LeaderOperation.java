package io.braid.broker.queue.admin;

import io.braid.broker.handler.Futures;
import io.braid.broker.peer.LedQueuesRequest;
import io.braid.broker.peer.LedQueuesRequest.Shard;
import io.braid.broker.peer.LedQueuesResponse;
import io.braid.broker.peer.LedQueuesResponse.Failure;
import io.braid.broker.share.LedQueues;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueStatus;
import io.braid.broker.share.QueueStatusCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Performs one request on this broker's shards, and collects their results. Thread-safe. */
final class LeaderOperation {
    /** Bounds one broker's description of one group, at about 200,000 queues. */
    private static final long MAX_DESCRIBED_BYTES = 32 << 20;

    private final LedQueues led;
    private final LedQueuesRequest request;

    // Guarded by this.
    private final List<Failure> failures = new ArrayList<>();
    private final NavigableSet<String> groups = new TreeSet<>();
    private final List<QueueStatus> queues = new ArrayList<>();
    private final Set<Uuid> deletedTopics = new LinkedHashSet<>();
    private long describedBytes;
    private long redriven;

    LeaderOperation(LedQueues led, LedQueuesRequest request) {
        this.led = led;
        this.request = request;
    }

    /** Runs the operation. The future never fails. */
    CompletableFuture<LedQueuesResponse> run() {
        return Futures.all(request.shards().stream()
                        .map(shard -> on(shard).exceptionally(failure -> {
                            addFailure(shard, failure);
                            return null;
                        }))
                        .toList())
                .thenApply(done -> response());
    }

    private CompletableFuture<Void> on(Shard shard) {
        String group = request.group();
        Set<Uuid> topics = new LinkedHashSet<>(shard.topics());
        return switch (request.operation()) {
            case GROUPS -> led.groups(shard.id()).thenAccept(this::addGroups);
            case DESCRIBE -> led.describe(shard.id(), group, topics, false).thenAccept(this::addQueues);
            case DESCRIBE_WITH_DETAILS ->
                led.describe(shard.id(), group, topics, true).thenAccept(this::addQueues);
            case RESET -> led.reset(shard.id(), startOffsets(shard));
            case DELETE -> led.delete(shard.id(), group, topics).thenAccept(this::addDeleted);
            case REDRIVE -> led.redrive(shard.id(), group, topics).thenAccept(this::addRedriven);
        };
    }

    private Map<QueueId, Long> startOffsets(Shard shard) {
        Map<QueueId, Long> offsets = new LinkedHashMap<>();
        shard.starts()
                .forEach(start ->
                        offsets.put(new QueueId(request.group(), start.topicId(), start.partition()), start.offset()));
        return offsets;
    }

    private synchronized void addGroups(List<String> ids) {
        for (String id : ids) {
            if (id.compareTo(request.group()) >= 0 && groups.add(id) && groups.size() > ClusterQueues.GROUPS_PER_PAGE) {
                groups.pollLast();
            }
        }
    }

    private synchronized void addQueues(List<QueueStatus> described) {
        describedBytes +=
                described.stream().mapToLong(QueueStatusCodec::heapBytes).sum();
        if (describedBytes > MAX_DESCRIBED_BYTES) {
            throw Errors.POLICY_VIOLATION.exception("The description of the group's partitions on one broker exceeds "
                    + MAX_DESCRIBED_BYTES + " bytes. Request fewer topics at a time.");
        }
        queues.addAll(described);
    }

    private synchronized void addDeleted(Set<Uuid> topics) {
        deletedTopics.addAll(topics);
    }

    private synchronized void addRedriven(long records) {
        redriven += records;
    }

    private synchronized void addFailure(Shard shard, Throwable failure) {
        failures.add(new Failure(shard.id(), ApiError.fromThrowable(failure)));
    }

    private synchronized LedQueuesResponse response() {
        return new LedQueuesResponse(request.group(), failures, groups, queues, deletedTopics, redriven);
    }
}
