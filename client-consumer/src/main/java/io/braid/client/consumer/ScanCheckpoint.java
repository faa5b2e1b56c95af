package io.braid.client.consumer;

import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePoint;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.agrona.collections.IntArrayList;

/**
 * The progress of a topic's scans at one moment. It yields resume points once the positions of that moment have been
 * committed. Guarded by the {@link Fetcher}'s lock.
 */
final class ScanCheckpoint {
    final ScannedTopic topic;

    private final Map<Scan, Map<Integer, ShardPosition>> consumedTo = new LinkedHashMap<>();
    private final Set<Scan> revoked = new HashSet<>();
    private final IntArrayList exceptions = new IntArrayList();
    private final ProgressTable.Snapshot uncommitted;

    private ScanCheckpoint(ScannedTopic topic) {
        this.topic = topic;
        this.uncommitted = topic.progress.uncommitted();
    }

    static ScanCheckpoint take(ScannedTopic topic) {
        ScanCheckpoint checkpoint = new ScanCheckpoint(topic);
        for (Scan scan : topic.scans) {
            if (scan.stage == Scan.Stage.RUNNING && scan.isLocated() && scan.starts == null) {
                Map<Integer, ShardPosition> positions = new TreeMap<>();
                scan.positions().forEach(position -> positions.put(position.shard(), position));
                positions.values().removeIf(position -> position.offset() == ShardPosition.END);
                checkpoint.consumedTo.put(scan, positions);
                if ((scan.holds & AssignedPartition.HELD_BY_GROUP) != 0) {
                    checkpoint.revoked.add(scan);
                }
            }
        }
        topic.assigned.partitions.values().forEach(checkpoint::add);
        topic.checkpoints.add(checkpoint);
        return checkpoint;
    }

    private void add(AssignedPartition row) {
        Map<Integer, ShardPosition> positions = consumedTo.get(topic.scanOf(row.key));
        if (positions == null) {
            return;
        }
        Chunk oldest = row.taken != null ? row.taken : row.chunks.peek();
        if (!row.attached || (oldest != null && (oldest.scannedFrom == null || !oldest.current()))) {
            exclude(row.key);
        } else if (oldest != null) {
            ShardPosition from = oldest.scannedFrom;
            positions.merge(from.shard(), from, ScanCheckpoint::earlier);
        }
    }

    static ShardPosition earlier(ShardPosition one, ShardPosition other) {
        return one.offset() <= other.offset() ? one : other;
    }

    /** Makes a partition an exception, which the next owner fetches by offset. */
    void exclude(int partition) {
        exceptions.addInt(partition);
    }

    IntStream exceptions() {
        return exceptions.intStream();
    }

    /** Returns the partitions whose positions of that moment are not known to be committed. */
    RangeSet unconfirmed() {
        return RangeSet.of(IntStream.range(0, uncommitted.size())
                .filter(i -> !topic.progress.hasCommitted(uncommitted.partitions[i], uncommitted.offsets[i]))
                .map(i -> uncommitted.partitions[i]));
    }

    /** Returns the resume points that hold now, and forgets the positions that are committed. */
    List<ResumePoint> complete() {
        List<ResumePoint> points = new ArrayList<>();
        if (topic.checkpoints.remove(this)) {
            RangeSet all =
                    RangeSet.of(exceptions.intStream()).union(unconfirmed()).minus(topic.moved);
            consumedTo.forEach((scan, positions) -> topic.pointOf(scan, List.copyOf(positions.values()), all)
                    .map(point -> withFences(scan, point))
                    .ifPresent(points::add));
            topic.forgetCommitted();
        }
        return points;
    }

    /** Spares the next owner of a scan that has stopped from looking up an offset for each partition of its backlog. */
    private ResumePoint withFences(Scan scan, ResumePoint point) {
        if (!revoked.contains(scan) || topic.progress.hasUncommitted(topic.keysIn(scan.partitions))) {
            return point;
        }
        return point.withFences(point.positions().stream()
                .map(position -> scan.cursors.get(position.shard()))
                .map(cursor -> cursor == null
                        ? ScanCursor.NO_FENCE
                        : Math.max(cursor.position.offset(), scan.withOffsets.isEmpty() ? 0 : cursor.fence))
                .toList());
    }
}
