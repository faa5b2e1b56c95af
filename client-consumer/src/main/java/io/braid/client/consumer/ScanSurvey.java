package io.braid.client.consumer;

import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locates the start of a scan that has no resume point: it sends the group's committed offsets to the shards' leaders,
 * one page at a time. A shard whose leader fails or changes is left to a later survey, so that it does not delay the
 * others. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
abstract class ScanSurvey {
    private static final Logger log = LoggerFactory.getLogger(ScanSurvey.class);
    private static final long PROGRESS_NS = 5_000_000_000L;

    final ConsumerParts parts;
    final ScanLinks links;
    final Scan scan;
    final Uuid topicId;
    final RangeSet withOffsets;
    final boolean atEnd;
    private final Map<Integer, List<Integer>> shardsByLeader = new HashMap<>();
    private final Map<Integer, Integer> epochs = new HashMap<>();
    private final Map<Integer, ShardPosition> found = new HashMap<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private long loggedNs = System.nanoTime();

    private Throwable failure; // of the last leader that failed

    /** Requires the fetcher's lock. */
    ScanSurvey(ConsumerParts parts, ScanLinks links, Scan scan) {
        this.parts = parts;
        this.links = links;
        this.scan = scan;
        this.topicId = scan.topic.assigned.id;
        this.withOffsets = scan.withOffsets;
        this.atEnd = scan.starts != null;

        for (ScanCursor cursor : scan.cursors.values()) {
            if (needs(cursor)) {
                shardsByLeader
                        .computeIfAbsent(cursor.leader, id -> new ArrayList<>())
                        .add(cursor.shard);
                epochs.put(cursor.shard, cursor.leaderEpoch);
            }
        }
    }

    /** Returns whether a cursor must be located, and has a leader that can do so. */
    static boolean needs(ScanCursor cursor) {
        return cursor.position == null && cursor.leader != AssignedPartition.NO_BROKER;
    }

    /** Returns a future that fails if any request failed. */
    CompletableFuture<Void> run() {
        step();
        return done;
    }

    private void step() {
        boolean ends = shardsByLeader.isEmpty() || parts.shared.get(fetcher -> scan.stage != Scan.Stage.RUNNING);
        if (ends && failure != null) {
            done.completeExceptionally(failure);
        } else if (ends) {
            done.complete(null);
        } else {
            logProgress();
            next().whenComplete((nothing, thrown) -> {
                if (thrown != null) {
                    done.completeExceptionally(thrown);
                } else {
                    step();
                }
            });
        }
    }

    CompletableFuture<Void> toLeaders(BiFunction<Integer, List<Integer>, CompletableFuture<Void>> request) {
        List<CompletableFuture<Void>> sent = new ArrayList<>();
        Map.copyOf(shardsByLeader)
                .forEach((leader, shards) ->
                        sent.add(request.apply(leader, shards).exceptionally(thrown -> {
                            failure = thrown;
                            shardsByLeader.remove(leader);
                            return null;
                        })));
        return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new));
    }

    void check(Errors error) {
        if (error != Errors.NONE) {
            throw ScanErrors.of(error, scan.topic);
        }
    }

    /** Locates the next page, or calls {@link #startCursors} for each leader after the last one. */
    abstract CompletableFuture<Void> next();

    /** Describes the progress for the log. */
    abstract String progress();

    private void logProgress() {
        if (System.nanoTime() - loggedNs >= PROGRESS_NS) {
            loggedNs = System.nanoTime();
            log.info("comparing offsets with the logs topic={} {}", scan.topic.assigned.name, progress());
        }
    }

    CompletableFuture<LocateOffsetsResponse> send(int leader, LocateOffsetsRequest request) {
        return links.send(leader, request, LocateOffsetsResponse.class).thenApply(response -> {
            check(response.error());
            if (response.overtaken()) {
                ScanLoop.warnOvertaken(scan);
            }
            response.positions().forEach(position -> found.merge(position.shard(), position, ScanCheckpoint::earlier));
            return response;
        });
    }

    /** Ends the survey for a leader. Returns whether the scan is still running. Requires the fetcher's lock. */
    boolean startCursors(int leader) {
        for (int shard : shardsByLeader.remove(leader)) {
            ScanCursor cursor = scan.cursors.get(shard);
            if (cursor != null && cursor.leaderEpoch == epochs.get(shard)) {
                cursor.position = found.get(shard);
            }
        }
        return scan.stage == Scan.Stage.RUNNING;
    }
}
