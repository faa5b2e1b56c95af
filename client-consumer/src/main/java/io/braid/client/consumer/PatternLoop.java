package io.braid.client.consumer;

import io.braid.client.network.Failures;
import io.braid.client.network.Futures;
import io.braid.client.routing.BrokerNode;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.scan.ListMatchesRequest;
import io.braid.protocol.scan.ListMatchesResponse;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the {@link FetchLoop} that obtains the metadata of a {@link ScannedPattern}: its route, its partitions,
 * and the routes of the topics with detached rows. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class PatternLoop {
    private static final Logger log = LoggerFactory.getLogger(PatternLoop.class);
    private static final long SWEEP_NS = 2_000_000_000;
    private static final long RETRY_NS = 100_000_000;

    private final ConsumerParts parts;
    private final SharedFetcher shared;
    private final ScanLinks links;
    private final PatternDeletions deletions;
    private final Set<String> routed = new HashSet<>();
    private CompletableFuture<?> refresh = CommitOrder.done();
    private CompletableFuture<?> sweep = CommitOrder.done();
    private long refreshedNs = System.nanoTime() - RETRY_NS;
    private long sweptNs = System.nanoTime();
    private int turn = ThreadLocalRandom.current().nextInt(1024); // selects the broker
    private boolean declined;
    private boolean closed;

    PatternLoop(ConsumerParts parts) {
        this.parts = parts;
        this.shared = parts.shared;
        this.deletions = new PatternDeletions(parts);
        this.links = new ScanLinks(parts.cluster);
    }

    /** Runs one pass. Returns the nanoseconds until the next one, or {@link Long#MAX_VALUE}. */
    long poll(long nowNs) {
        ScannedPattern pattern = shared.get(fetcher -> fetcher.scans.pattern());
        if (pattern == null) {
            releaseAllBut(Set.of());
            return Long.MAX_VALUE;
        }
        shared.change(fetcher -> poll(pattern, nowNs));
        deletions.poll(pattern, nowNs);
        return RETRY_NS;
    }

    private void poll(ScannedPattern pattern, long nowNs) {
        if (pattern.unscannable != null && !declined) {
            log.warn(
                    "cannot scan a pattern, fetching each of its topics pattern={} cause={}",
                    pattern.regex,
                    pattern.unscannable.toString());
            declined = true;
            parts.member.orElseThrow().acceptSlots(Integer.MAX_VALUE);
        }
        pattern.toRoute.forEach(this::route);
        pattern.toRoute.clear();
        if (refresh.isDone() && nowNs - refreshedNs >= RETRY_NS && pattern.needsRoute()) {
            refreshedNs = nowNs;
            refresh = refresh(pattern);
        }
        if (sweep.isDone() && nowNs - sweptNs >= SWEEP_NS) {
            sweptNs = nowNs;
            sweep(pattern);
        }
    }

    void keepOnly(Map<Integer, BrokerNode> brokers) {
        links.keepOnly(brokers);
    }

    void close() {
        closed = true;
    }

    // ---- requests to any broker

    private <T> CompletableFuture<T> send(VendorMessage request, Class<T> responseType) {
        List<Integer> brokers =
                parts.cluster.routing().brokers().keySet().stream().sorted().toList();
        return links.send(
                brokers.isEmpty() ? AssignedPartition.NO_BROKER : brokers.get(Math.floorMod(turn++, brokers.size())),
                request,
                responseType);
    }

    private CompletableFuture<?> refresh(ScannedPattern pattern) {
        return send(
                        new ScanFetchRequest(0, 0, 1, false, List.of(pattern.select(RangeSet.EMPTY, 0))),
                        ScanFetchResponse.class)
                .thenAccept(response -> {
                    Errors error = response.error() != Errors.NONE
                            ? response.error()
                            : response.results().get(0).error();
                    if (error != Errors.NONE) {
                        throw ScanErrors.of(error, pattern);
                    }
                    shared.change(fetcher ->
                            fetcher.scans.onRoute(pattern, response.results().get(0), System.nanoTime()));
                    parts.wakeLoop();
                })
                .exceptionally(failure -> {
                    shared.change(fetcher -> pattern.scans.forEach(
                            scan -> fetcher.scans.onFailure(scan, Failures.ofRequest(failure), System.nanoTime())));
                    shared.signal();
                    return null;
                })
                .completeOnTimeout(null, 1, TimeUnit.SECONDS); // a silent broker must not hide its successor
    }

    /** Requests a page from a broker that has at least a metadata version, for up to {@code apiTimeout}. Any thread may call this. */
    CompletableFuture<ListMatchesResponse> list(ListMatchesRequest request, long version) {
        long deadlineNs = System.nanoTime() + SharedFetcher.nanos(parts.config.apiTimeout());
        return Futures.onLoop(
                parts.cluster.eventLoop(),
                "the consumer is closed",
                result -> list(request, version, deadlineNs, result));
    }

    private void list(
            ListMatchesRequest request, long version, long deadlineNs, CompletableFuture<ListMatchesResponse> result) {
        if (closed || System.nanoTime() - deadlineNs >= 0) {
            result.completeExceptionally(
                    closed
                            ? new IllegalStateException("the consumer is closed")
                            : new TimeoutException(
                                    "no broker listed the topics of pattern " + request.pattern() + " in time"));
            return;
        }
        send(request, ListMatchesResponse.class).whenComplete((page, failure) -> {
            RuntimeException reason = failure == null ? page.error().exception() : Failures.ofRequest(failure);
            if (reason == null && page.matches().version() >= version) {
                result.complete(page);
            } else if (reason == null || reason instanceof RetriableException) {
                parts.cluster.schedule(RETRY_NS, () -> list(request, version, deadlineNs, result));
            } else {
                result.completeExceptionally(reason);
            }
        });
    }

    // ---- detached rows

    private void route(String topic) {
        if (routed.add(topic)) {
            parts.cluster.use(topic).whenComplete((route, failure) -> {
                if (failure == null) {
                    parts.loop.renewRouting();
                } else {
                    routed.remove(topic); // the next sweep tries again
                }
            });
        }
    }

    private void sweep(ScannedPattern pattern) {
        Set<String> detached = new HashSet<>();
        for (AssignedPartition row : List.copyOf(pattern.assigned.partitions.values())) {
            if (!row.attached
                    && detached.add(row.topic.name)
                    && routed.contains(row.topic.name)
                    && pattern.shardOf(row.key) < 0) {
                sweep = sweep.exceptionally(failure -> null)
                        .thenCompose(previous -> deletions.check(pattern, row.topic.name));
            }
        }
        detached.forEach(this::route);
        releaseAllBut(detached);
    }

    private void releaseAllBut(Set<String> needed) {
        if (routed.size() > needed.size()) {
            Set<String> assigned = shared.get(Fetcher::assignment).topicNames();
            parts.cluster.release(routed.stream()
                    .filter(name -> !needed.contains(name)
                            && !assigned.contains(name)
                            && !parts.member.orElseThrow().subscribesTo(name))
                    .toList());
            routed.retainAll(needed);
        }
    }
}
