package io.braid.client.consumer;

import io.braid.client.ClusterClient;
import io.braid.client.network.Alarm;
import io.braid.client.network.Failures;
import io.braid.client.routing.BrokerNode;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;

/** Drives a share consumer's heartbeats, fetches and acknowledgements. Owned by the event loop, but its package-private methods may be called on any thread. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class ShareLoop {
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private record Broker(ShareSession session, AcknowledgementSender acknowledgements) {
        void close() {
            acknowledgements.close();
            session.close();
        }
    }

    private final Alarm alarm;
    private final ShareContext context;
    private final List<String> topics;
    private final ShareRouting routing;
    private final SharePartitions none = new SharePartitions();
    private final Map<BrokerNode, Broker> brokers = new HashMap<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private ShareMembership membership; // null until the first pass
    private long tickNs = System.nanoTime();
    private volatile boolean leaving;
    private volatile OptionalLong deadlineNs = OptionalLong.empty();

    ShareLoop(
            ClusterClient cluster,
            String group,
            List<String> topics,
            RecordLocks locks,
            ShareContext.ErrorSink errors) {
        this.alarm = new Alarm(cluster.eventLoop(), this::poll);
        this.context = new ShareContext(cluster, group, Uuid.randomUuid().toString(), locks, errors, alarm::now);
        this.topics = topics;
        this.routing = new ShareRouting(cluster);
    }

    ShareContext context() {
        return context;
    }

    void start() {
        for (String topic : topics) {
            context.cluster().use(topic).whenComplete((route, failure) -> {
                if (failure != null && Failures.cause(failure) instanceof KafkaException reason) {
                    context.errors().fail(reason);
                }
                alarm.now();
            });
        }
        alarm.now();
    }

    /** Leaves the group, so that other members get the partitions. Locks do not depend on membership, and are still renewed. */
    void leave() {
        leaving = true;
        alarm.now();
    }

    /** Limits the time left for acknowledgements after {@link #leave}. The future completes once the connections are closed. */
    CompletableFuture<Void> end(Duration timeout) {
        deadlineNs = OptionalLong.of(System.nanoTime() + timeout.toNanos());
        alarm.now();
        return ended;
    }

    private void poll() {
        if (ended.isDone()) {
            return;
        }
        if (membership == null) {
            membership = new ShareMembership(context, topics, routing);
        }
        long nowNs = System.nanoTime();
        if (nowNs - tickNs >= 0) {
            tickNs = nowNs + TICK_NS;
            routing.maintain(nowNs);
            context.locks().maintain().forEach(this::reportOverdue);
        }
        alarm.at(tickNs);
        context.locks()
                .takeAcknowledgements()
                .forEach(next -> broker(next.broker()).acknowledgements().add(next));
        pollBrokers(leaving ? Map.of() : routing.byLeader(), nowNs);
        if (!leaving) {
            membership.poll(nowNs);
        } else if ((membership.leave(nowNs) && brokers.isEmpty())
                || (deadlineNs.isPresent() && nowNs - deadlineNs.getAsLong() >= 0)) {
            alarm.cancel();
            membership.close();
            brokers.values().forEach(Broker::close);
            // Closed connections fail their requests in tasks that are now queued.
            context.cluster().eventLoop().execute(() -> ended.complete(null));
        }
    }

    private void pollBrokers(Map<BrokerNode, SharePartitions> wanted, long nowNs) {
        wanted.keySet().forEach(this::broker);
        int demandPerBroker = wanted.isEmpty() ? 0 : (context.locks().demand() + wanted.size() - 1) / wanted.size();
        for (BrokerNode node : List.copyOf(brokers.keySet())) {
            Broker broker = brokers.get(node);
            broker.acknowledgements().poll(nowNs);
            broker.session().poll(wanted.getOrDefault(node, none), demandPerBroker, nowNs);
            if (!wanted.containsKey(node)
                    && broker.session().idle()
                    && broker.acknowledgements().idle()
                    && !context.locks().owes(node)) {
                brokers.remove(node).close();
            }
        }
    }

    private Broker broker(BrokerNode node) {
        return brokers.computeIfAbsent(
                node,
                unused ->
                        new Broker(new ShareSession(context, routing, node), new AcknowledgementSender(context, node)));
    }

    private void reportOverdue(RecordLock lock) {
        context.errors()
                .report(new AcknowledgementFailedException(
                        lock.id, ShareOutcome.RENEW, new TimeoutException("the handler exceeded maxProcessingTime")));
    }
}
