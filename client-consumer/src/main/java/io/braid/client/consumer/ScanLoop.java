package io.braid.client.consumer;

import io.braid.client.network.Backoff;
import io.braid.client.network.Failures;
import io.braid.client.routing.BrokerNode;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePointsResponse;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The part of the {@link FetchLoop} that starts scans and sends their fetches. Owned by the event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class ScanLoop {
    private static final Logger log = LoggerFactory.getLogger(ScanLoop.class);

    private final ConsumerParts parts;
    private final SharedFetcher shared;
    private final ScanLinks fetchLinks;
    private final ScanLinks surveyLinks;
    private final Backoff startBackoff;
    private int surveys;

    ScanLoop(ConsumerParts parts) {
        this.parts = parts;
        this.shared = parts.shared;
        this.fetchLinks = new ScanLinks(parts.cluster);
        this.surveyLinks = new ScanLinks(parts.cluster);
        this.startBackoff = parts.cluster.newBackoff();
    }

    /** Runs one pass. Returns the nanoseconds until the next one, or {@link Long#MAX_VALUE}. */
    long poll(long nowNs) {
        return Math.min(parts.patterns.poll(nowNs), pollScans(nowNs));
    }

    private long pollScans(long nowNs) {
        if (shared.get(fetcher -> fetcher.scans.topics().isEmpty())) {
            return Long.MAX_VALUE;
        }
        shared.get(this::takeStarts).forEach(Runnable::run);
        if (parts.commits.scanned.isBehind()) {
            return parts.config.client().retryBackoff().toNanos();
        }
        Collection<ScanFetches.Call> calls = shared.get(fetcher -> fetcher.scanFetches.next(nowNs));
        long backoffNs = shared.get(fetcher -> fetcher.scanFetches.backoffNs());
        // A waiting request would keep a shard out for longer than its backoff.
        int waitMs =
                (int) Math.min(parts.config.fetchMaxWait().toMillis(), TimeUnit.NANOSECONDS.toMillis(backoffNs) + 1);
        calls.forEach(call -> send(call, waitMs));
        return backoffNs;
    }

    /** Closes the connections to all other brokers. */
    void keepOnly(Map<Integer, BrokerNode> brokers) {
        fetchLinks.keepOnly(brokers);
        surveyLinks.keepOnly(brokers);
        parts.patterns.keepOnly(brokers);
    }

    void close() {
        parts.patterns.close();
        keepOnly(Map.of());
    }

    // ---- starting

    private List<Runnable> takeStarts(Fetcher fetcher) {
        List<Runnable> starts = new ArrayList<>();
        for (ScannedTopic topic : fetcher.scans.topics()) {
            for (Scan scan : topic.scans) {
                if (scan.starting || !topic.isRouted(scan.partitions)) {
                    continue;
                }
                if (scan.stage == Scan.Stage.NEW) {
                    scan.starting = true;
                    starts.add(() -> afterStart(scan, resume(scan)));
                } else if (scan.stage == Scan.Stage.RUNNING
                        && !scan.isLocated()
                        && scan.cursors.values().stream().anyMatch(ScanSurvey::needs)) {
                    scan.starting = true;
                    ScanSurvey survey = topic instanceof ScannedPattern pattern
                            ? new PatternSurvey(parts, surveyLinks, scan, pattern)
                            : new TopicSurvey(parts, surveyLinks, scan);
                    starts.add(() -> afterStart(scan, run(survey)));
                }
            }
        }
        return starts;
    }

    private CompletableFuture<Void> resume(Scan scan) {
        CompletableFuture<ResumePointsResponse> loaded = scan.topic.exclusive
                ? parts.commits.scanned.points.load(scan)
                : CompletableFuture.completedFuture(new ResumePointsResponse(
                        Errors.NONE, List.of(), parts.member.isPresent() ? scan.partitions : RangeSet.EMPTY));
        boolean atEnd = parts.config.reset().kind() == OffsetReset.Kind.LATEST;
        return loaded.thenAccept(response -> shared.change(fetcher -> {
            if (scan.stage == Scan.Stage.NEW) {
                fetcher.scans.start(scan, response.points(), response.withOffsets(), atEnd, System.nanoTime());
            }
        }));
    }

    private CompletableFuture<Void> run(ScanSurvey survey) {
        surveys++;
        parts.metrics.onSurvey();
        return survey.run().whenComplete((nothing, failure) -> {
            if (--surveys == 0) {
                surveyLinks.keepOnly(Map.of());
            }
        });
    }

    private void afterStart(Scan scan, CompletableFuture<Void> step) {
        step.whenComplete((nothing, failure) -> {
            if (failure == null) {
                startBackoff.reset();
            } else {
                RuntimeException reason = Failures.ofRequest(failure);
                log.debug("cannot start scan topic={} cause={}", scan.topic.assigned.name, reason.toString());
                shared.change(fetcher -> fetcher.scans.onFailure(scan, reason, System.nanoTime()));
                parts.cluster.refresh();
            }
            continueAfter(failure == null ? 0 : startBackoff.nextNs(), fetcher -> scan.starting = false);
        });
    }

    private void continueAfter(long delayNs, java.util.function.Consumer<Fetcher> change) {
        if (delayNs > 0) {
            parts.cluster.schedule(delayNs, () -> continueAfter(0, change));
        } else {
            shared.change(change);
        }
        shared.signal();
        parts.wakeLoop();
    }

    // ---- fetching

    private void send(ScanFetches.Call call, int waitMs) {
        long sentNs = System.nanoTime();
        List<ScanFetchRequest.Selection> selections = new ArrayList<>();
        call.parts().forEach(part -> selections.add(part.selection()));
        ScanFetchRequest request = new ScanFetchRequest(
                waitMs,
                parts.config.fetchMinBytes(),
                shared.get(fetcher -> fetcher.scanFetches.maxBytes()),
                parts.config.readCommitted(),
                selections);
        fetchLinks
                .send(call.broker(), request, ScanFetchResponse.class)
                .thenCompose(response -> {
                    response.error().maybeThrow();
                    parts.metrics.onFetch(System.nanoTime() - sentNs, bytes(response));
                    for (int i = 0; i < response.results().size(); i++) {
                        if (response.results().get(i).overtaken()) {
                            warnOvertaken(call.parts().get(i).scan());
                        }
                    }
                    return parts.listener
                            .announce(response)
                            .thenCompose(nothing -> apply(call, response, Map.of(), Map.of()));
                })
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        RuntimeException reason = Failures.ofRequest(failure);
                        log.debug("scan failed broker={} cause={}", call.broker(), reason.toString());
                        shared.change(fetcher -> fetcher.scanFetches.onFailure(call, reason, System.nanoTime()));
                        parts.cluster.refresh();
                    }
                    continueAfter(
                            failure != null ? 0 : TimeUnit.MILLISECONDS.toNanos(response.throttleTimeMs()),
                            fetcher -> fetcher.scanFetches.onDone(call));
                });
    }

    static void warnOvertaken(Scan scan) {
        log.warn(
                "unread records were deleted, continuing with the oldest remaining ones topic={}",
                scan.topic.assigned.name);
    }

    private static long bytes(ScanFetchResponse response) {
        long bytes = 0;
        for (ScanFetchResponse.Result result : response.results()) {
            for (ScanFetchResponse.Shard shard : result.shards()) {
                bytes += shard.batches().sizeInBytes();
            }
        }
        return bytes;
    }

    /** Applies a response, after fetching any committed offsets that it needs besides those that were just fetched. */
    private CompletableFuture<ScanFetchResponse> apply(
            ScanFetches.Call call,
            ScanFetchResponse response,
            Map<Scan, RangeSet> fetched,
            Map<TopicPartition, OffsetAndMetadata> committed) {
        boolean[] stale = {false};
        Map<Scan, RangeSet> unknown = shared.get(fetcher -> {
            fetched.forEach((scan, partitions) -> {
                if (scan.mayFetch()) {
                    scan.topic.remember(partitions, committed);
                }
            });
            Map<Scan, RangeSet> needed = fetcher.scanFetches.unknownPositions(call, response);
            stale[0] = needed.isEmpty() && fetcher.scanFetches.onResponse(call, response, System.nanoTime());
            return needed;
        });
        if (stale[0]) {
            parts.metrics.onError();
            parts.cluster.refresh();
        }
        if (unknown.isEmpty()) {
            return CompletableFuture.completedFuture(response);
        }
        // Earlier results are fetched again, because a checkpoint may discard them meanwhile.
        fetched.forEach((scan, partitions) -> unknown.merge(scan, partitions, RangeSet::union));
        PartitionSet.Builder wanted = PartitionSet.builder();
        shared.change(fetcher -> unknown.forEach((scan, partitions) -> wanted.addAll(scan.topic.named(partitions))));
        return parts.member
                .orElseThrow()
                .committed(wanted.build())
                .thenCompose(offsets -> apply(call, response, unknown, offsets));
    }
}
