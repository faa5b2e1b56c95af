package io.braid.client.consumer;

import io.braid.client.ClusterClient;
import io.braid.client.consumer.OffsetRequests.Query;
import io.braid.client.consumer.OffsetRequests.Result;
import io.braid.client.network.Backoff;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.Failures;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.braid.client.routing.TopicRoute;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One offset query from the application. Queries the partition leaders, and retries failed partitions until all results
 * are known or the deadline passes. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class OffsetSearch {
    private static final Logger log = LoggerFactory.getLogger(OffsetSearch.class);

    private final ClusterClient cluster;
    private final IsolationLevel isolation;
    private final long deadlineNs;
    private final Backoff backoff;
    private final Map<TopicPartition, Long> left; // timestamps, or EARLIEST or LATEST
    private final Map<TopicPartition, Result> found = new HashMap<>();
    private final CompletableFuture<Map<TopicPartition, Result>> result = new CompletableFuture<>();
    private RuntimeException last = new TimeoutException("no leader is known");

    private OffsetSearch(
            ClusterClient cluster, IsolationLevel isolation, Map<TopicPartition, Long> queries, long deadlineNs) {
        this.cluster = cluster;
        this.isolation = isolation;
        this.deadlineNs = deadlineNs;
        this.left = new HashMap<>(queries);
        this.backoff = cluster.newBackoff();
    }

    /** Starts a search from any thread. The future fails with a TimeoutException or a non-retriable broker error. */
    static CompletableFuture<Map<TopicPartition, Result>> start(
            ClusterClient cluster, IsolationLevel isolation, Map<TopicPartition, Long> queries, long limitNs) {
        OffsetSearch search = new OffsetSearch(cluster, isolation, queries, System.nanoTime() + limitNs);
        cluster.eventLoop().execute(search::fetchMetadata);
        return search.result;
    }

    private void fetchMetadata() {
        CompletableFuture<?>[] topics = left.keySet().stream()
                .map(TopicPartition::topic)
                .distinct()
                .map(cluster::use)
                .toArray(CompletableFuture[]::new);
        Future<?> timer = cluster.schedule(deadlineNs - System.nanoTime(), this::timeOut);
        result.whenComplete((responses, failure) -> timer.cancel(false));
        CompletableFuture.allOf(topics).whenComplete((known, failure) -> {
            if (failure != null) {
                result.completeExceptionally(Failures.cause(failure));
            } else {
                sendRequests();
            }
        });
    }

    private void timeOut() {
        result.completeExceptionally(
                new TimeoutException("timed out looking up the offsets of " + left.keySet(), last));
    }

    private void sendRequests() {
        if (result.isDone()) {
            return;
        }
        long nowNs = System.nanoTime();
        Map<Integer, Map<TopicPartition, Query>> byLeader = new HashMap<>();
        RoutingTable table = cluster.routing();
        left.forEach((at, timestamp) -> {
            TopicRoute route = table.topic(at.topic()).orElse(null);
            boolean known = route != null && at.partition() < route.partitionCount();
            int leader = known ? table.leader(route, at.partition()) : ShardTable.NONE;
            if (leader != ShardTable.NONE) {
                byLeader.computeIfAbsent(leader, id -> new HashMap<>())
                        .put(at, new Query(table.leaderEpoch(route, at.partition()), timestamp));
            }
        });
        List<CompletableFuture<Void>> sent = new ArrayList<>();
        byLeader.forEach((leader, queries) -> {
            Optional<BrokerLink> link = cluster.link(leader, nowNs).filter(BrokerLink::ready);
            if (link.isPresent()) {
                sent.add(OffsetRequests.offsets(link.get(), queries, isolation)
                        .thenAccept(results -> results.forEach(this::onResult)));
            }
        });
        CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new)).thenRun(this::settle);
    }

    private void onResult(TopicPartition at, Result response) {
        if (response.failure() == null) {
            left.remove(at);
            found.put(at, response);
        } else if (response.failure() instanceof RetriableException) {
            log.debug(
                    "offset lookup failed partition={} cause={}",
                    at,
                    response.failure().toString());
            last = response.failure();
        } else {
            result.completeExceptionally(response.failure());
        }
    }

    private void settle() {
        if (left.isEmpty()) {
            result.complete(found);
        } else if (!result.isDone()) {
            cluster.refresh();
            cluster.schedule(backoff.nextNs(), this::sendRequests);
        }
    }
}
