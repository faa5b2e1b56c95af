package io.braid.client.consumer;

import io.braid.client.ClusterClient;
import io.braid.client.Coordinator;
import io.braid.client.network.Alarm;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.Failures;
import io.braid.client.network.Futures;
import io.braid.protocol.group.CommitWait;
import io.braid.protocol.group.GroupTargets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Runs a consumer's waits for other groups. Each concurrent wait has a dedicated connection, because the coordinator holds
 * its request. Owned by the event loop, except for {@link #start} and {@link #close}.
 */
final class GroupWaits {
    private static final String CLOSED = "the consumer is closed";
    private static final int MAX_IDLE_CONNECTIONS = 16;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(GroupTargets.RETRY_MS);

    private final ClusterClient cluster;
    private final List<Connection> connections = new ArrayList<>();
    private boolean closed;

    GroupWaits(ClusterClient cluster) {
        this.cluster = cluster;
    }

    /** Returns a future that fails at the deadline. Canceling it ends the wait after the request in flight. */
    CompletableFuture<Void> start(String group, GroupTargets targets, long deadlineNs) {
        return Futures.onLoop(cluster.eventLoop(), CLOSED, result -> {
            if (closed) {
                result.completeExceptionally(new IllegalStateException(CLOSED));
                return;
            }
            connections.stream()
                    .filter(one -> one.isIdle() && one.group.equals(group))
                    .findFirst()
                    .orElseGet(() -> connect(group))
                    .begin(targets, deadlineNs, result);
        });
    }

    private Connection connect(String group) {
        Connection created = new Connection(group);
        connections.add(created);
        return created;
    }

    void close() {
        var unused = Futures.onLoop(cluster.eventLoop(), CLOSED, done -> {
            closed = true;
            List.copyOf(connections).forEach(Connection::close);
        });
    }

    private final class Connection {
        final String group;
        private final Alarm alarm = new Alarm(cluster.eventLoop(), this::poll);
        private final Coordinator coordinator;
        private CompletableFuture<Void> result = CompletableFuture.completedFuture(null);
        private GroupTargets targets;
        private long deadlineNs;
        private long notBeforeNs;
        private boolean inFlight;

        /** Even a wait without time gets one response. */
        private boolean responded;

        Connection(String group) {
            this.group = group;
            this.coordinator = new Coordinator(
                    cluster, Coordinator.Kind.GROUP, group, cluster.newBackoff(), alarm::now, this::fail);
        }

        boolean isIdle() {
            return result.isDone() && !inFlight;
        }

        void begin(GroupTargets wanted, long untilNs, CompletableFuture<Void> outcome) {
            targets = wanted;
            deadlineNs = untilNs;
            result = outcome;
            notBeforeNs = System.nanoTime();
            responded = false;
            poll();
        }

        private void poll() {
            long nowNs = System.nanoTime();
            long lateNs = nowNs - deadlineNs;
            if (inFlight) {
                return;
            }
            if (targets.size() == 0) {
                result.complete(null);
            } else if (lateNs
                    >= (responded ? 0 : cluster.config().requestTimeout().toNanos())) {
                result.completeExceptionally(new TimeoutException(
                        responded ? targets.describeDelay() : "the coordinator of group " + group + " is unavailable"));
            }
            if (result.isDone()) {
                if (connections.stream().filter(Connection::isIdle).count() > MAX_IDLE_CONNECTIONS) {
                    close();
                }
            } else if (nowNs - notBeforeNs < 0) {
                alarm.at(notBeforeNs);
            } else {
                coordinator.link(nowNs).ifPresentOrElse(link -> send(link, nowNs), () -> alarm.at(nowNs + RETRY_NS));
            }
        }

        private void send(BrokerLink link, long nowNs) {
            long waitMs = Math.min(
                    CommitWait.MAX_WAIT_MS, cluster.config().requestTimeout().toMillis() / 2);
            var request = targets.request(Math.min(waitMs, TimeUnit.NANOSECONDS.toMillis(deadlineNs - nowNs)));
            int before = targets.size();
            inFlight = true;
            var unused = CompletableFuture.completedFuture(link)
                    .thenCompose(ready ->
                            ready.requestUpTo(GroupTargets.VERSION_WITH_NAMES, request, OffsetFetchResponseData.class))
                    .thenApply(targets::onResponse)
                    .whenComplete((error, failure) -> {
                        inFlight = false;
                        notBeforeNs = targets.size() < before ? nowNs : nowNs + RETRY_NS;
                        onResult(error, failure == null ? null : Failures.cause(failure));
                        alarm.now();
                    });
        }

        private void onResult(Errors error, Throwable cause) {
            responded |= error == Errors.NONE;
            if (cause instanceof ApiException permanent && !(cause instanceof RetriableException)) {
                fail(permanent);
            } else if (error == Errors.NOT_COORDINATOR || error == Errors.COORDINATOR_NOT_AVAILABLE) {
                coordinator.moved();
            }
        }

        private void fail(RuntimeException cause) {
            result.completeExceptionally(cause);
        }

        void close() {
            fail(new IllegalStateException(CLOSED));
            connections.remove(this);
            alarm.cancel();
            coordinator.close();
        }
    }
}
