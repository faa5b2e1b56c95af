package io.braid.broker;

import io.braid.broker.mirror.sync.LinkSyncs;
import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.queue.admin.ClusterQueues;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/** Lets promotions read the positions of this cluster's share groups. Thread-safe. */
record QueueStartOffsets(ClusterQueues queues, Executor background) implements LinkSyncs.Queues {
    QueueStartOffsets(BrokerContext node, QueueRole role) {
        this(
                new ClusterQueues(node.id(), node.metadata(), node.peers(), role.service()),
                node.pools().background());
    }

    @Override
    public CompletableFuture<Map<Partition, Long>> startOffsets(String groupId) {
        return queues.describe(groupId, Set.of(), false)
                .thenApplyAsync(
                        result -> {
                            result.error().error().maybeThrow();
                            return result.value().stream()
                                    .collect(Collectors.toMap(
                                            queue -> new Partition(
                                                    queue.id().topicId(),
                                                    queue.id().partition()),
                                            queue -> queue.startOffset()));
                        },
                        background);
    }
}
