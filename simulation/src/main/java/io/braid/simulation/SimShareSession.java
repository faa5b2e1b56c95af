package io.braid.simulation;

import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueWaiter;
import io.braid.broker.share.TopicWaiter;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** A broker's share session. It fetches an empty queue again only after that queue wakes it, so a lost wakeup stalls the run. */
final class SimShareSession {
    private static final long MAX_WAIT_MS = 1_000;

    /** @param failed whether any partition had an error */
    record Response(Map<Partition, List<AcquiredRange>> acquired, boolean failed) {}

    private final SimBroker broker;
    private final SimQueues queues;
    private final Map<Partition, Waiter> waiters = new LinkedHashMap<>();
    private final Set<Waiter> ready = new LinkedHashSet<>();

    private QueueDelivery.Demand demand;
    private Consumer<Response> respond;
    private int responses;
    private boolean parked;
    private boolean expired;

    private final class Waiter implements QueueWaiter {
        private final Partition partition;
        private final int shardId;

        Waiter(Partition partition) {
            this.partition = partition;
            this.shardId = queues.shardIdOf(partition);
            ready.add(this);
        }

        @Override
        public TopicWaiter topicWaiter() {
            throw new UnsupportedOperationException("simulated topics are not wide");
        }

        @Override
        public QueueId queue() {
            return SimQueues.queueOf(partition);
        }

        @Override
        public boolean wake() {
            return waiters.containsValue(this) && ready.add(this) && resume();
        }
    }

    SimShareSession(SimBroker broker, SimQueues queues) {
        this.broker = broker;
        this.queues = queues;
    }

    /** Serves a fetch, and forgets all other partitions. The previous fetch must be complete. */
    void fetch(QueueDelivery.Demand limits, List<Partition> partitions, Consumer<Response> onResponse) {
        demand = limits;
        respond = onResponse;
        expired = false;
        keepOnly(partitions, false);
        partitions.forEach(partition -> waiters.computeIfAbsent(partition, Waiter::new));
        int number = responses;
        broker.afterUnless(MAX_WAIT_MS, () -> responses > number, () -> {
            expired = true;
            resume();
        });
        fetchNextShard();
    }

    /** Releases the member's records. */
    void close() {
        keepOnly(List.of(), true);
    }

    private void keepOnly(List<Partition> partitions, boolean release) {
        for (Waiter waiter : List.copyOf(waiters.values())) {
            if (!partitions.contains(waiter.partition) || waiter.shardId != queues.shardIdOf(waiter.partition)) {
                waiters.remove(waiter.partition);
                ready.remove(waiter);
                queues.leave(waiter.shardId, demand.member(), waiter, release);
            }
        }
    }

    private boolean resume() {
        if (!parked) {
            return false;
        }
        parked = false;
        broker.submit(this::fetchNextShard);
        return true;
    }

    private void fetchNextShard() {
        if (expired) {
            complete(new Response(Map.of(), false));
        } else if (ready.isEmpty()) {
            parked = true;
        } else {
            int shardId = ready.iterator().next().shardId;
            List<Waiter> fetched =
                    ready.stream().filter(waiter -> waiter.shardId == shardId).toList();
            fetched.forEach(ready::remove);
            queues.fetch(shardId, demand, fetched, deliveries -> onFetched(fetched, deliveries));
        }
    }

    private void onFetched(List<Waiter> fetched, List<QueueDelivery.Delivery> deliveries) {
        Map<Partition, List<AcquiredRange>> acquired = new LinkedHashMap<>();
        boolean failed = false;
        for (int i = fetched.size() - 1; i >= 0; i--) { // The last queue comes first next time.
            QueueDelivery.Delivery delivery = deliveries.get(i);
            failed |= delivery.error() != Errors.NONE;
            if (delivery.availability() == QueueDelivery.Availability.READY) {
                fetched.get(i).wake();
            }
            if (!delivery.acquired().isEmpty()) {
                acquired.put(fetched.get(i).partition, delivery.acquired());
            }
        }
        if (failed || !acquired.isEmpty()) {
            complete(new Response(acquired, failed));
        } else {
            fetchNextShard();
        }
    }

    private void complete(Response response) {
        responses++;
        respond.accept(response);
    }
}
