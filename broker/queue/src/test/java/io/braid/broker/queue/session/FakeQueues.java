package io.braid.broker.queue.session;

import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueDelivery.Availability;
import io.braid.broker.share.QueueDelivery.Delivery;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueWaiter;
import io.braid.broker.share.TopicWaiter;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** Queues that deliver scripted numbers of records, of ten bytes each, and record their calls. Owned by the test thread. */
final class FakeQueues implements QueueDelivery {
    final Map<Integer, Integer> available = new HashMap<>();
    final Map<Integer, QueueWaiter> waiting = new HashMap<>();
    final List<Integer> visited = new ArrayList<>();
    final List<Acknowledgement> acknowledged = new ArrayList<>();
    final List<Integer> released = new ArrayList<>();
    final Map<Integer, TopicWaiter> topicWaiters = new HashMap<>();
    Availability whenEmpty = Availability.EMPTY;
    Errors error = Errors.NONE;

    /** Results wait for this future. */
    CompletableFuture<Void> commit = CompletableFuture.completedFuture(null);

    @Override
    public CompletableFuture<List<Delivery>> fetch(int shardId, Demand demand, List<? extends QueueWaiter> waiters) {
        List<Delivery> deliveries = new ArrayList<>();
        int left = demand.maxRecords();
        for (QueueWaiter waiter : waiters) {
            int partition = waiter.queue().partition();
            visited.add(partition);
            int count = Math.min(left, available.getOrDefault(partition, 0));
            if (count > 0) {
                available.merge(partition, -count, Integer::sum);
                left -= count;
                var records = FetchedRecords.of(
                        List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(new byte[10 * count]))));
                deliveries.add(new Delivery(
                        Errors.NONE, "", records, List.of(new AcquiredRange(0, count - 1, 1)), Availability.READY));
            } else {
                if (left > 0 && whenEmpty == Availability.IDLE) {
                    waiting.remove(partition);
                    topicWaiters.put(shardId, waiter.topicWaiter());
                } else {
                    waiting.put(partition, waiter);
                }
                deliveries.add(new Delivery(
                        error, "", FetchedRecords.EMPTY, List.of(), left == 0 ? Availability.READY : whenEmpty));
            }
        }
        return commit.thenApply(done -> deliveries);
    }

    @Override
    public CompletableFuture<Map<QueueId, Errors>> acknowledge(
            int shardId, String member, Map<QueueId, List<Acknowledgement>> acknowledgements) {
        acknowledgements.values().forEach(acknowledged::addAll);
        return commit.thenApply(
                done -> acknowledgements.keySet().stream().collect(Collectors.toMap(id -> id, id -> error)));
    }

    @Override
    public CompletableFuture<Void> leave(
            int shardId, String member, List<? extends QueueWaiter> waiters, boolean release) {
        for (QueueWaiter waiter : waiters) {
            waiting.remove(waiter.queue().partition());
            if (release) {
                released.add(waiter.queue().partition());
            }
        }
        return commit;
    }

    @Override
    public void leaveTopics(int shardId, String group, TopicWaiter waiter) {
        topicWaiters.remove(shardId);
    }

    /** Adds records, and returns whether a fetch was waiting for them. */
    boolean append(int partition, int records) {
        available.merge(partition, records, Integer::sum);
        return waiting.remove(partition).wake();
    }
}
