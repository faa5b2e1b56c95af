package io.braid.client.consumer;

import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.PatternRoute;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePoint;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The scanned partitions of an assigned topic. The position of such a partition is the first of these that exists:
 *
 * <ol>
 *   <li>The position of its {@link AssignedPartition}, or <em>row</em>. An <em>attached</em> row receives its batches
 *       from the scan, and exists only until they are read. A <em>detached</em> row is fetched by offset.
 *   <li>Its entry in the {@link ProgressTable}.
 *   <li>The group's committed offset.
 *   <li>Its {@linkplain StartOffsets start offset}, or its log start offset.
 * </ol>
 *
 * <p>Unless a partition is detached, each of its batches before the scan's cursor is buffered or precedes its position.
 * Rows and entries are indexed by <em>key</em>, and scans select <em>slots</em>. Both are the partition's number, except in
 * a {@link ScannedPattern}. Guarded by the {@link Fetcher}'s lock.
 */
sealed class ScannedTopic permits ScannedPattern {
    final AssignedTopic assigned;

    /** Whether a group assigned the partitions, so that no other client can change their committed offsets. */
    final boolean exclusive;

    /** Stands for the entire topic in {@link ReadFailures}. */
    final AssignedPartition placeholder;

    final List<Scan> scans = new ArrayList<>();
    final ProgressTable progress = new ProgressTable();
    final List<ScanCheckpoint> checkpoints = new ArrayList<>(); // taken, but not yet stored
    private final Set<ProgressTable.Snapshot> queued = new HashSet<>(); // taken, but not yet submitted

    PlacedTopic route; // null until the topic is known
    RangeSet moved = RangeSet.EMPTY;
    int attachedRows;

    /** Whether a scan has received data or a resume point. */
    boolean used;

    /** Whether the resume points must be removed before the next commit, because it lowers an offset. */
    boolean rewound;

    ScannedTopic(AssignedTopic assigned, boolean exclusive) {
        this.assigned = assigned;
        this.exclusive = exclusive;
        this.placeholder = new AssignedPartition(assigned, -1);
    }

    RangeSet partitions() {
        return scans.stream().map(scan -> scan.partitions).reduce(RangeSet.EMPTY, RangeSet::union);
    }

    int slotOf(int key) {
        return key;
    }

    IntPredicate keysIn(RangeSet slots) {
        return key -> slots.contains(slotOf(key));
    }

    /** Requires a scanned partition. */
    int keyOf(TopicPartition name) {
        return name.partition();
    }

    /** Returns the key of a batch's partition, or a negative number if the batch is obsolete. */
    int keyOf(ScannedBatches batches, int partition) {
        return partition;
    }

    /** Returns null if the partition is not scanned. */
    Scan scanOf(int key) {
        return scanOfSlot(slotOf(key));
    }

    Scan scanOf(TopicPartition name) {
        return scanOfSlot(name.partition());
    }

    Scan scanOfSlot(int slot) {
        for (Scan scan : scans) {
            if (scan.partitions.contains(slot)) {
                return scan;
            }
        }
        return null;
    }

    /** Returns the scans of the given partitions, after splitting those that also have others. */
    List<Scan> isolate(RangeSet partitions) {
        List<Scan> found = new ArrayList<>();
        for (Scan scan : List.copyOf(scans)) {
            RangeSet inside = scan.partitions.intersect(partitions);
            if (inside.equals(scan.partitions)) {
                found.add(scan);
            } else if (!inside.isEmpty()) {
                Scan part = scan.copyFor(inside);
                found.add(part);
                scans.add(part);
                scans.add(scan.copyFor(scan.partitions.minus(inside)));
                end(scan);
            }
        }
        return found;
    }

    /** Merges a scan with another that has reached the same positions, if there is one. */
    void merge(Scan scan) {
        for (Scan other : scans) {
            if (other != scan && scan.hasSameProgress(other)) {
                scans.add(scan.copyFor(scan.partitions.union(other.partitions)));
                end(scan);
                end(other);
                return;
            }
        }
    }

    void end(Scan scan) {
        scan.stage = Scan.Stage.ENDED;
        scans.remove(scan);
    }

    /** Returns the start of a partition without a committed offset: 0 for its log start offset, or -1 if it is unknown. */
    long startOf(int partition) {
        Scan scan = scanOf(partition);
        ScanCursor cursor = scan.cursorOf(partition);
        if (cursor == null || cursor.position == null) {
            return AssignedPartition.NO_OFFSET;
        }
        if (scan.starts == null) {
            return 0;
        }
        return scan.starts.unknown.contains(partition) ? AssignedPartition.NO_OFFSET : scan.starts.get(partition);
    }

    /** Returns whether only the coordinator knows the position of a scanned partition. */
    boolean isIdle(int partition) {
        return !progress.contains(partition) && !assigned.partitions.containsKey(partition);
    }

    /** Stores the committed offsets of partitions without an entry as their positions. */
    void remember(RangeSet partitions, Map<TopicPartition, OffsetAndMetadata> committed) {
        partitions.stream().filter(partition -> scanOf(partition) != null).forEach(partition -> {
            OffsetAndMetadata at = committed.get(name(partition));
            if (at != null) {
                progress.remember(partition, at.offset(), at.leaderEpoch().orElse(AssignedPartition.NO_EPOCH));
            } else {
                progress.remember(partition, AssignedPartition.NO_OFFSET, AssignedPartition.NO_EPOCH);
            }
        });
    }

    /** Returns the changed positions, which the caller must later pass to {@link #submit(ProgressTable.Snapshot)}. */
    ProgressTable.Snapshot takeChanged(IntPredicate among) {
        ProgressTable.Snapshot changed = progress.takeChanged(among);
        if (changed.size() > 0) {
            queued.add(changed);
        }
        return changed;
    }

    /** Forgets the positions that the coordinator has, unless a queued commit will replace them there. */
    void forgetCommitted() {
        if (entries() < ProgressTable.MANY_ENTRIES / 2 && scans.stream().anyMatch(Scan::needsOffsets)) {
            return; // The scans would fetch them again.
        }
        queued.forEach(changed -> Arrays.stream(changed.partitions)
                .forEach(partition -> progress.confirm(partition, AssignedPartition.NO_OFFSET)));
        progress.removeCommitted();
        releaseKeys();
    }

    void submit(ProgressTable.Snapshot changed) {
        queued.remove(changed);
        for (int i = 0; i < changed.size(); i++) {
            if (scanOf(changed.partitions[i]) != null) {
                submit(changed.partitions[i], changed.offsets[i]);
            }
        }
    }

    /** Records that an offset is being committed. */
    void submit(int partition, long offset) {
        if (progress.submit(partition, offset) && exclusive) {
            rewound = true;
            checkpoints.forEach(checkpoint -> checkpoint.exclude(partition));
        }
    }

    TopicPartition name(int partition) {
        return new TopicPartition(assigned.name, partition);
    }

    PartitionSet named(RangeSet partitions) {
        return PartitionSet.ofRanges(assigned.name, partitions);
    }

    /** Returns the names and topic ids of keys, unless the routing table has them. */
    Matches matches(IntStream keys) {
        return Matches.NONE;
    }

    /** Returns the memory that a commit could free, in progress entries. */
    long entries() {
        return progress.size();
    }

    /** Releases the keys that have neither a row nor an entry. */
    void releaseKeys() {}

    // ---- rows

    AssignedPartition newRow(int key) {
        return new AssignedPartition(assigned, key);
    }

    void removeRow(AssignedPartition row) {
        assigned.partitions.remove(row.key);
    }

    void onDetached(AssignedPartition row) {}

    // ---- resume points

    /** Returns empty if the scan has too many of the exceptions. */
    Optional<ResumePoint> pointOf(Scan scan, List<ShardPosition> at, RangeSet exceptions) {
        RangeSet own = exceptions.intersect(scan.partitions);
        return own.size() > ScanApis.MAX_EXCEPTIONS
                ? Optional.empty()
                : Optional.of(new ResumePoint(scan.partitions, at, own));
    }

    IntStream exceptionsOf(ResumePoint point) {
        return point.exceptions().intersect(point.partitions()).stream();
    }

    // ---- routing

    boolean isRouted(RangeSet slots) {
        return route != null && slots.end() <= route.partitionCount();
    }

    List<PatternRoute.Leader> leaders(RoutingTable table) {
        return route.partitionByShard().entrySet().stream()
                .map(shard -> new PatternRoute.Leader(
                        shard.getKey(),
                        table.shardLeader(route, shard.getValue()),
                        table.leaderEpoch(route, shard.getValue())))
                .toList();
    }

    /** Any of a scan's partitions in a shard that appears later have moved there. */
    ShardPosition startOfNewShard(int shard) {
        return ShardPosition.end(shard);
    }

    /** Returns -1 if the shard is unknown. */
    int shardOf(int key) {
        return route.shardOf(key);
    }

    /** Returns a selection to which the caller adds positions. */
    ScanFetchRequest.Selection select(RangeSet slots, long movedDigest) {
        return new ScanFetchRequest.Selection(route.id(), slots, movedDigest, new ArrayList<>());
    }
}
