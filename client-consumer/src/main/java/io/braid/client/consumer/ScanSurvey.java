package io.braid.client.consumer;

import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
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
final class ScanSurvey {
    private static final Logger log = LoggerFactory.getLogger(ScanSurvey.class);
    private static final long PROGRESS_NS = 5_000_000_000L;

    private final ConsumerParts parts;
    private final ScanLinks links;
    private final Scan scan;
    private final Uuid topicId;
    private final RangeSet withOffsets;
    private final boolean atEnd;
    private final Map<Integer, List<Integer>> shardsByLeader = new HashMap<>();
    private final Map<Integer, Integer> epochs = new HashMap<>();
    private final Map<Integer, ShardPosition> found = new HashMap<>();
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private long loggedNs = System.nanoTime();
    private RangeSet left;
    private RangeSet lackingOffsets = RangeSet.EMPTY; // entire pages
    private Throwable failure; // of the last leader that failed

    /** Requires the fetcher's lock. */
    ScanSurvey(ConsumerParts parts, ScanLinks links, Scan scan) {
        this.parts = parts;
        this.links = links;
        this.scan = scan;
        this.topicId = scan.topic.route.id();
        this.withOffsets = scan.withOffsets;
        this.atEnd = scan.starts != null;
        this.left = scan.partitions;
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
            (left.isEmpty() ? finish() : nextPage()).whenComplete((nothing, thrown) -> {
                if (thrown != null) {
                    done.completeExceptionally(thrown);
                } else {
                    step();
                }
            });
        }
    }

    private CompletableFuture<Void> nextPage() {
        if (System.nanoTime() - loggedNs >= PROGRESS_NS) {
            loggedNs = System.nanoTime();
            log.info(
                    "comparing offsets with the logs topic={} partitions={} left={}",
                    scan.topic.assigned.name,
                    scan.partitions.size(),
                    left.size());
        }
        RangeSet page = left.intersect(RangeSet.range(left.first(), left.first() + ScanApis.LOCATE_PARTITIONS));
        left = left.minus(page);
        RangeSet wanted = page.intersect(withOffsets);
        return wanted.isEmpty()
                ? locate(page, Map.of())
                : parts.commits.committed(scan.topic.named(wanted)).thenCompose(committed -> locate(page, committed));
    }

    private CompletableFuture<Void> locate(RangeSet page, Map<TopicPartition, OffsetAndMetadata> committed) {
        if (committed.size() < page.size()) {
            lackingOffsets = lackingOffsets.union(page);
        }
        List<PartitionOffset> offsets = new ArrayList<>();
        committed.forEach((name, at) -> offsets.add(new PartitionOffset(
                name.partition(), at.offset(), at.leaderEpoch().orElse(AssignedPartition.NO_EPOCH))));
        offsets.sort(Comparator.comparingInt(PartitionOffset::partition));
        return toLeaders((leader, shards) -> links.send(
                        leader,
                        new LocateOffsetsRequest(topicId, page, shards, offsets, atEnd, parts.config.readCommitted()),
                        LocateOffsetsResponse.class)
                .thenAccept(this::onLocated));
    }

    private CompletableFuture<Void> toLeaders(BiFunction<Integer, List<Integer>, CompletableFuture<Void>> request) {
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

    private void onLocated(LocateOffsetsResponse response) {
        check(response.error());
        response.positions().forEach(position -> found.merge(position.shard(), position, ScanCheckpoint::earlier));
        parts.shared.change(fetcher -> {
            if (scan.stage == Scan.Stage.RUNNING) {
                response.ends().forEach(end -> scan.starts.set(end.partition(), end.offset()));
                fetcher.scans().rows.detach(scan, response.invalid().stream(), System.nanoTime());
            }
        });
    }

    /** Requests the moved partitions, which the leaders have ignored, and starts the cursors. */
    private CompletableFuture<Void> finish() {
        return toLeaders((leader, shards) -> {
            var selection = new ScanFetchRequest.Selection(
                    topicId, scan.partitions, 0, List.of(ShardPosition.end(shards.get(0))));
            return links.send(leader, new ScanFetchRequest(0, 0, 1, false, List.of(selection)), ScanFetchResponse.class)
                    .thenAccept(response -> {
                        check(response.error());
                        ScanFetchResponse.Result result = response.results().get(0);
                        check(result.error());
                        parts.shared.change(fetcher -> start(fetcher.scans(), shards, result));
                        shardsByLeader.remove(leader);
                    });
        });
    }

    private void start(Scans scans, List<Integer> shards, ScanFetchResponse.Result result) {
        if (scan.stage != Scan.Stage.RUNNING) {
            return;
        }
        for (int shard : shards) {
            ScanCursor cursor = scan.cursors.get(shard);
            if (cursor != null && cursor.leaderEpoch == epochs.get(shard)) {
                cursor.position = found.get(shard);
            }
        }
        if (scan.starts != null) {
            scan.starts.unknown = scan.starts.unknown.union(result.moved());
            scan.uncommittedStarts = scan.uncommittedStarts.union(lackingOffsets);
            if (scan.isLocated() && parts.member.isPresent()) {
                scan.withOffsets = scan.partitions; // the starts are about to become committed offsets
                scan.onStartsCommitted(RangeSet.EMPTY);
            }
        }
        scans.onMoved(scan, result.movedDigest(), result.moved(), System.nanoTime());
    }

    private void check(Errors error) {
        if (error != Errors.NONE) {
            throw ScanErrors.of(error, scan.topic);
        }
    }
}
