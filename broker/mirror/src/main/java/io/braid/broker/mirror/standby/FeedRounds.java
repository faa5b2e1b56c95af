package io.braid.broker.mirror.standby;

import io.braid.broker.feed.Change;
import io.braid.broker.feed.ChangesRequest;
import io.braid.broker.feed.ChangesResponse;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.apache.kafka.common.errors.BrokerNotAvailableException;

/**
 * Queries all brokers of a feed in rounds. A round does not wait long for a slow broker: that broker's changes arrive
 * later, and it is left out of further rounds until it responds. Owned by the connector's event loop.
 */
final class FeedRounds {
    /** The maximum number of changes that wait for the reader, apart from the responses in flight. */
    static final int MAX_WAITING = 50_000;

    private static final long MIN_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The maximum number of requests to one broker in a round. */
    private static final int MAX_REQUESTS = 32;

    private static final class Broker {
        boolean busy;
        long lastDurationNs;
        long failedAtNs;
        Throwable failure;
    }

    private final NodeRuntime runtime;
    private final short apiKey;
    private final List<String> prefixes;
    private final FeedBrokers brokers;
    private final EventLoop loop;
    private final IntFunction<CompletableFuture<Void>> afterChanges;
    private final FeedPositions positions = new FeedPositions();
    private final Map<Integer, Broker> states = new TreeMap<>();
    private Set<Change> waiting = new LinkedHashSet<>();
    private long round;

    /** @param afterChanges runs for a broker after its changes in each round, before its next request */
    FeedRounds(
            SourceConnector connector,
            short apiKey,
            List<String> prefixes,
            FeedBrokers brokers,
            IntFunction<CompletableFuture<Void>> afterChanges) {
        this.runtime = connector.runtime();
        this.apiKey = apiKey;
        this.prefixes = prefixes;
        this.brokers = brokers;
        this.loop = connector.loop();
        this.afterChanges = afterChanges;
    }

    FeedPositions positions() {
        return positions;
    }

    /** Returns the changes that have arrived since the last call, each once. */
    Set<Change> take() {
        Set<Change> taken = waiting;
        waiting = new LinkedHashSet<>();
        return taken;
    }

    /** Runs a round, and returns whether all changes before its start have arrived. Fails if all brokers do. */
    CompletableFuture<Boolean> run() {
        long number = ++round;
        Set<Integer> targets = new TreeSet<>(positions.liveBrokers());
        if (targets.isEmpty() || failureOfAll().isPresent()) {
            targets.addAll(brokers.nodes());
        }
        states.entrySet().removeIf(each -> !targets.contains(each.getKey()) && !each.getValue().busy);
        List<CompletableFuture<Void>> queries = new ArrayList<>();
        long waitNs = MIN_WAIT_NS;
        for (int id : targets.stream().limit(FeedBrokers.MAX_BROKERS).toList()) {
            Broker broker = states.computeIfAbsent(id, unused -> new Broker());
            if (!broker.busy && (broker.failure == null || runtime.nowNs() - broker.failedAtNs >= RETRY_NS)) {
                waitNs = Math.max(waitNs, Math.min(MAX_WAIT_NS, 2 * broker.lastDurationNs));
                queries.add(query(id, broker, number));
            }
        }
        CompletableFuture<Void> ended = CompletableFuture.allOf(queries.toArray(CompletableFuture[]::new));
        Future<?> deadline = loop.schedule(() -> ended.complete(null), waitNs, TimeUnit.NANOSECONDS);
        return ended.thenCompose(done -> {
            deadline.cancel(false);
            return failureOfAll()
                    .map(CompletableFuture::<Boolean>failedFuture)
                    .orElseGet(() -> CompletableFuture.completedFuture(positions.isCurrent(number)));
        });
    }

    /** Returns the failure of one broker if the last queries of all brokers failed. */
    private Optional<Throwable> failureOfAll() {
        return states.values().stream().anyMatch(broker -> broker.failure == null)
                ? Optional.empty()
                : states.values().stream().map(broker -> broker.failure).findFirst();
    }

    private CompletableFuture<Void> query(int id, Broker broker, long number) {
        long startNs = runtime.nowNs();
        broker.busy = true;
        return drain(id, number, MAX_REQUESTS)
                .thenCompose(done -> afterChanges.apply(id))
                .handleAsync(
                        (done, failure) -> {
                            broker.busy = false;
                            broker.failure = failure;
                            broker.failedAtNs = runtime.nowNs();
                            broker.lastDurationNs = failure == null ? runtime.nowNs() - startNs : 0;
                            return null;
                        },
                        loop);
    }

    private CompletableFuture<Void> drain(int id, long number, int requestsLeft) {
        ChangesRequest request = new ChangesRequest(apiKey, id, prefixes, positions.cursors(id));
        return brokers.send(request, ChangesResponse.class).thenCompose(response -> {
            response.error().maybeThrow();
            boolean more = positions.onResponse(id, number, response, change -> waiting.add(change));
            if (response.view().broker() != id) {
                brokers.disconnect(id);
                throw new BrokerNotAvailableException("the broker " + id + " of the source is unavailable");
            }
            return more && requestsLeft > 1 && waiting.size() < MAX_WAITING
                    ? drain(id, number, requestsLeft - 1)
                    : CompletableFuture.completedFuture(null);
        });
    }
}
