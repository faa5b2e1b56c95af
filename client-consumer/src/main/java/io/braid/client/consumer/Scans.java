package io.braid.client.consumer;

import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.TopicRoute;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePoint;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ShardPosition;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Decides which assigned partitions are read by scanning their shards, and keeps their {@link Scan}s in step with the
 * assignment and the routing table. Guarded by the {@link Fetcher}'s lock.
 */
final class Scans {
    /** More rows than this would fill the entire heap. */
    private static final long MAX_ROWS = Runtime.getRuntime().maxMemory() / 200;

    final ScanRows rows;

    private final int threshold;
    private final AssignedTopics assigned;
    private final Positions positions;
    private final ReadFailures failures;
    private final Set<ScannedTopic> topics = new LinkedHashSet<>();

    /** Topics whose resume points this member may still own. It must scan them to keep these points true. */
    private final Set<String> scannedBefore = new HashSet<>();

    private RoutingTable table = RoutingTable.EMPTY;
    private boolean subscribed;

    /** Null unless the member has slots, which are then its entire assignment. */
    private ScannedPattern pattern;

    /** @param threshold the number of a topic's assigned partitions from which the consumer scans them */
    Scans(int threshold, AssignedTopics assigned, Positions positions, ReadFailures failures, ScanRows rows) {
        this.threshold = threshold;
        this.assigned = assigned;
        this.positions = positions;
        this.failures = failures;
        this.rows = rows;
    }

    Collection<ScannedTopic> topics() {
        return topics;
    }

    ScannedPattern pattern() {
        return pattern;
    }

    /** Returns null if the partition is not scanned. */
    Scan of(TopicPartition name) {
        if (pattern != null) {
            return pattern.scanOf(name);
        }
        AssignedTopic topic = assigned.named(name.topic());
        return topic == null || topic.scanned == null ? null : topic.scanned.scanOf(name);
    }

    /** Returns the number of entries in the progress tables. */
    long progressEntries() {
        long entries = 0;
        for (ScannedTopic topic : topics) {
            entries += topic.entries();
        }
        return entries;
    }

    /** Queues an error of a topic, to be reported once. */
    void report(ScannedTopic topic, RuntimeException reason) {
        // The coordinator replaces a denied pattern with its permitted topics. LostPermissions reports if none remain.
        if (!(topic instanceof ScannedPattern && reason instanceof TopicAuthorizationException)) {
            failures.put(topic.placeholder, reason);
        }
    }

    /** Falls back to fetching by offset, or reports the error, if repeating a scan's request would not help. */
    void onFailure(Scan scan, RuntimeException reason, long nowNs) {
        if (scan.stage == Scan.Stage.ENDED) {
            return;
        }
        if (ScanErrors.isUnsupported(reason) && scan.topic instanceof ScannedPattern failed) {
            failed.unscannable = reason;
        } else if (ScanErrors.isUnsupported(reason)) {
            abandon(scan.topic, nowNs);
        } else if (ScanErrors.concernsApplication(reason)) {
            report(scan.topic, reason);
        }
    }

    // ---- assignment

    /** Sets whether a group assigns the partitions that are added from now on. */
    void subscribed(boolean now) {
        subscribed = now;
    }

    boolean isSubscribed() {
        return subscribed;
    }

    /** Scans newly assigned partitions if that is cheaper than fetching them. Returns whether it does. */
    boolean add(AssignedTopic topic, RangeSet partitions, int holds, long nowNs) {
        int count = partitions.size() + topic.partitions.size();
        if (topic.scanned == null && subscribed && PatternSlots.isName(topic.name)) {
            pattern = new ScannedPattern(topic, assigned, positions);
            topic.scanned = pattern;
            topics.add(pattern);
        } else if (topic.scanned == null) {
            if (count < Math.min(threshold, MAX_ROWS) && !scannedBefore.contains(topic.name)) {
                return false;
            }
            topic.scanned = new ScannedTopic(topic, subscribed);
            topics.add(topic.scanned);
        }
        topic.scanned.scans.add(new Scan(topic.scanned, partitions, holds));
        route(topic.scanned, nowNs);
        return true;
    }

    /** Stops scanning partitions. The caller must first remove their rows. */
    void remove(PartitionSet removed) {
        for (ScannedTopic topic : List.copyOf(topics)) {
            RangeSet gone = removed.rangesOf(topic.assigned.name);
            if (gone.isEmpty()) {
                continue;
            }
            topic.isolate(gone).forEach(topic::end);
            topic.checkpoints.clear();
            if (topic.progress.remove(topic.keysIn(gone))) {
                positions.onLost();
            }
            topic.releaseKeys();
            if (topic.scans.isEmpty()) {
                forget(topic);
            }
        }
    }

    private void forget(ScannedTopic topic) {
        if (topic.used && topic.exclusive) {
            scannedBefore.add(topic.assigned.name);
        }
        topics.remove(topic);
        pattern = topic == pattern ? null : pattern;
        failures.forget(topic.placeholder);
        topic.assigned.scanned = null;
        assigned.release(topic.assigned);
    }

    /** Sets or clears a {@code HELD_} bit for the scans of some partitions, but not for their existing rows. */
    void hold(PartitionSet partitions, int reason, boolean held) {
        for (ScannedTopic topic : topics) {
            for (Scan scan : topic.isolate(partitions.rangesOf(topic.assigned.name))) {
                scan.holds = held ? scan.holds | reason : scan.holds & ~reason;
            }
        }
    }

    /** Starts a topic's scans again as if they were newly assigned. The caller must reposition the remaining rows. */
    void restart(ScannedTopic topic) {
        rows.discardAttached(topic);
        topic.progress.remove(partition -> true);
        topic.checkpoints.clear();
        topic.moved = RangeSet.EMPTY;
        for (Scan scan : List.copyOf(topic.scans)) {
            Scan fresh = new Scan(topic, scan.partitions, scan.holds);
            fresh.stage = scan.stage == Scan.Stage.ABANDONED ? scan.stage : Scan.Stage.NEW;
            topic.scans.add(fresh);
            topic.end(scan);
        }
    }

    // ---- starting

    /**
     * Replaces a new scan with one for each resume point, and one for the remaining partitions.
     *
     * @param atEnd whether partitions without a committed offset start at their ends
     */
    void start(Scan scan, List<ResumePoint> points, RangeSet withOffsets, boolean atEnd, long nowNs) {
        ScannedTopic topic = scan.topic;
        RangeSet rest = scan.partitions;
        topic.end(scan);
        for (ResumePoint point : points) {
            topic.used = true;
            rest = rest.minus(point.partitions());
            Scan resumed = run(scan, point.partitions(), withOffsets);
            Map<Integer, ShardPosition> stored = new HashMap<>();
            point.positions().forEach(position -> stored.put(position.shard(), position));
            resumed.cursors.forEach(
                    (shard, cursor) -> cursor.position = stored.getOrDefault(shard, topic.startOfNewShard(shard)));
            for (int i = 0;
                    i < Math.min(point.fences().size(), point.positions().size());
                    i++) {
                ScanCursor cursor = resumed.cursors.get(point.positions().get(i).shard());
                if (cursor != null) {
                    cursor.fence = point.fences().get(i);
                }
            }
            rows.detach(resumed, topic.exceptionsOf(point), nowNs);
        }
        if (!rest.isEmpty()) {
            Scan fresh = run(scan, rest, withOffsets);
            if (atEnd) {
                fresh.starts = new StartOffsets();
            } else if (fresh.withOffsets.isEmpty()) {
                fresh.cursors.forEach((shard, cursor) -> cursor.position = ShardPosition.start(shard));
            }
        }
        if (topic == pattern) {
            detachFetched(nowNs);
        }
    }

    private Scan run(Scan from, RangeSet partitions, RangeSet withOffsets) {
        Scan scan = new Scan(from.topic, partitions, from.holds);
        scan.stage = Scan.Stage.RUNNING;
        scan.withOffsets = withOffsets.intersect(partitions);
        scan.route(table);
        scan.topic.scans.add(scan);
        return scan;
    }

    // ---- routing

    void onRouting(RoutingTable newer, long nowNs) {
        table = newer;
        List.copyOf(topics).forEach(topic -> route(topic, nowNs));
    }

    /** Applies the route of a pattern, if a result has one. */
    void onRoute(ScannedPattern topic, ScanFetchResponse.Result result, long nowNs) {
        if (topic == pattern
                && result.route().isPresent()
                && topic.onRoute(result.route().get(), result.movedDigest())) {
            running(topic).forEach(scan -> scan.route(table));
            detachFetched(nowNs);
        }
    }

    private static List<Scan> running(ScannedTopic topic) {
        return topic.scans.stream()
                .filter(scan -> scan.stage == Scan.Stage.RUNNING)
                .toList();
    }

    private void detachFetched(long nowNs) {
        pattern.moved = RangeSet.EMPTY;
        for (Scan scan : running(pattern)) {
            RangeSet keys = pattern.fetchedIn(scan.partitions);
            pattern.moved = pattern.moved.union(keys);
            rows.detach(scan, keys.stream(), nowNs);
        }
    }

    private void route(ScannedTopic topic, long nowNs) {
        if (topic == pattern) {
            pattern.onRouting(table);
            return;
        }
        TopicRoute route = topic.assigned.routeIn(table);
        if (route instanceof PlacedTopic placed && threshold != Integer.MAX_VALUE) {
            topic.route = placed;
            topic.placeholder.stage = AssignedPartition.Stage.READY;
            // Partitions that do not exist yet wait in a separate scan.
            for (Scan scan : topic.isolate(RangeSet.range(0, placed.partitionCount()))) {
                if (scan.stage == Scan.Stage.RUNNING) {
                    scan.route(table);
                }
            }
        } else if (route != null) {
            topic.placeholder.stage = AssignedPartition.Stage.FAILED; // No request will repeat an error.
            abandon(topic, nowNs);
        }
    }

    /** Returns whether a number of rows fits into the heap, and otherwise reports that. */
    private boolean fits(ScannedTopic topic, int rowCount) {
        int count = topic.partitions().size();
        if (rowCount >= MAX_ROWS) {
            report(
                    topic,
                    new KafkaException("cannot scan topic " + topic.assigned.name + ", and its " + count
                            + " assigned partitions do not fit into the heap; increase the heap, add members, or allow scans,"
                            + " which require current Braid nodes, the reset policy earliest or latest,"
                            + " no rack, and a scanThreshold below the maximum"));
        }
        return rowCount < MAX_ROWS;
    }

    /** Fetches all partitions of a topic by offset from now on, if they fit. */
    private void abandon(ScannedTopic topic, long nowNs) {
        if (!fits(topic, topic.partitions().size())) {
            return;
        }
        for (Scan scan : topic.scans) {
            if (scan.stage != Scan.Stage.ABANDONED) {
                scan.stage = Scan.Stage.ABANDONED;
                rows.detach(scan, scan.partitions.stream(), nowNs);
            }
        }
        if (!topic.used) {
            topic.assigned.partitions.values().forEach(row -> row.scanned = null);
            positions.uncommit(Arrays.stream(topic.progress.takeChanged(partition -> true).partitions)
                    .mapToObj(topic.assigned.partitions::get)
                    .toList());
            List.copyOf(topic.scans).forEach(topic::end);
            forget(topic);
        }
    }

    /** Fetches a scan's partitions in one shard by offset from now on, if they fit. */
    void abandon(Scan scan, ScanCursor cursor, long nowNs) {
        if (!fits(scan.topic, scan.topic.assigned.partitions.size() + scan.partitions.size() / scan.cursors.size())) {
            return;
        }
        cursor.abandoned = true;
        rows.detach(
                scan,
                scan.partitions.stream().filter(partition -> scan.topic.route.shardOf(partition) == cursor.shard),
                nowNs);
    }

    /** Fetches moved partitions by offset, because the copy in their new shard is not in the order of its log. */
    void onMoved(Scan scan, long digest, RangeSet moved, long nowNs) {
        scan.movedDigest = digest;
        scan.topic.moved = scan.topic.moved.union(moved);
        rows.detach(scan, moved.intersect(scan.partitions).stream(), nowNs);
    }
}
