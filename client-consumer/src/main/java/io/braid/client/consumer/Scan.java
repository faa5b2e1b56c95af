package io.braid.client.consumer;

import io.braid.client.routing.RoutingTable;
import io.braid.protocol.scan.PatternRoute;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ShardPosition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Ranges of one topic's partitions that are read together, from one position in each shard. A split or a merge replaces
 * the scan, so that responses to its requests no longer apply. Guarded by the {@link Fetcher}'s lock.
 */
final class Scan {
    /** The life cycle of a scan. */
    enum Stage {
        /** The scan needs the topic's route and the group's resume points. */
        NEW,
        /** The scan reads the shards whose cursors have a position. */
        RUNNING,
        /** All partitions are fetched by offset. */
        ABANDONED,
        /** The scan was replaced, or its partitions are no longer assigned. */
        ENDED
    }

    final ScannedTopic topic;
    final RangeSet partitions;
    final Map<Integer, ScanCursor> cursors = new TreeMap<>();

    Stage stage = Stage.NEW;

    /** The {@code HELD_} bits of all partitions. A held scan sends no fetches. */
    int holds;

    /** Includes all partitions that had a committed offset when the scan started. */
    RangeSet withOffsets = RangeSet.EMPTY;

    /** Null if partitions without a committed offset start at their log start offsets. */
    StartOffsets starts;

    /** Includes all partitions whose start is known only from {@link #starts}. */
    RangeSet uncommittedStarts = RangeSet.EMPTY;

    long movedDigest;
    boolean starting; // its resume points or its survey are in progress

    Scan(ScannedTopic topic, RangeSet partitions, int holds) {
        this.topic = topic;
        this.partitions = partitions;
        this.holds = holds;
    }

    /** Returns a scan of other partitions with the same progress. */
    Scan copyFor(RangeSet others) {
        Scan copy = new Scan(topic, others, holds);
        cursors.forEach((shard, cursor) -> copy.cursors.put(shard, cursor.copy()));
        copy.stage = stage;
        copy.withOffsets = withOffsets;
        copy.starts = starts;
        copy.uncommittedStarts = uncommittedStarts.intersect(others);
        return copy;
    }

    boolean mayFetch() {
        return stage == Stage.RUNNING && holds == 0;
    }

    /** Returns whether the last response of an available shard did not reach its end. */
    boolean isCatchingUp() {
        return mayFetch()
                && cursors.values().stream()
                        .anyMatch(cursor -> cursor.behind && cursor.failures == 0 && !cursor.abandoned);
    }

    /** Returns whether the start of every partition is known. */
    boolean isLocated() {
        for (ScanCursor cursor : cursors.values()) {
            if (cursor.position == null) {
                return false;
            }
        }
        return !cursors.isEmpty();
    }

    /** Returns whether the scan is still reading batches that an earlier owner may have consumed. */
    boolean needsOffsets() {
        return !withOffsets.isEmpty()
                && cursors.values().stream().anyMatch(cursor -> cursor.position != null && cursor.isBeforeFence());
    }

    /** Returns the cursor of a partition's shard, or null if the scan has none. */
    ScanCursor cursorOf(int partition) {
        return cursors.isEmpty() ? null : cursors.get(topic.shardOf(partition));
    }

    /** Records that partitions have committed offsets, and discards the start offsets once all of them do. */
    void onStartsCommitted(RangeSet committed) {
        uncommittedStarts = uncommittedStarts.minus(committed);
        if (uncommittedStarts.isEmpty() && isLocated()) {
            starts = null;
        }
    }

    /** Returns whether one scan can replace both. */
    boolean hasSameProgress(Scan other) {
        return isPlain() && other.isPlain() && positions().equals(other.positions());
    }

    private boolean isPlain() {
        return mayFetch()
                && starts == null
                && isLocated()
                && cursors.values().stream().noneMatch(cursor -> cursor.abandoned || cursor.isBeforeFence());
    }

    List<ShardPosition> positions() {
        return cursors.values().stream().map(cursor -> cursor.position).toList();
    }

    /** Adopts the shards and leaders of the topic's current route. */
    void route(RoutingTable table) {
        List<PatternRoute.Leader> leaders = topic.leaders(table);
        boolean first = cursors.isEmpty();
        cursors.keySet()
                .retainAll(leaders.stream().map(PatternRoute.Leader::shard).collect(Collectors.toSet()));
        for (PatternRoute.Leader leader : leaders) {
            ScanCursor cursor = cursors.computeIfAbsent(
                    leader.shard(), id -> new ScanCursor(id, first ? null : topic.startOfNewShard(id)));
            cursor.failures = leader.epoch() == cursor.leaderEpoch ? cursor.failures : 0;
            cursor.leader = leader.broker();
            cursor.leaderEpoch = leader.epoch();
        }
    }
}
