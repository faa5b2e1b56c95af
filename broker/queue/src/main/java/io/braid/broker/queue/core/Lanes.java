package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Changes;
import io.braid.broker.queue.store.Row;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Keeps the records of each key in order. A key has a {@link Lane} only while it has unfinished records, and the lanes share
 * a bounded cache, so memory follows the number of such keys and not their backlog. Owned by the shard thread.
 */
final class Lanes {
    private static final int LANE_BYTES = 190;
    private static final int CACHED_RECORDS = 1 << 17;
    private static final int MAX_CACHED_PER_LANE = 1024;
    private static final long MAX_CACHE_BYTES = 6 << 20;

    private final Map<Long, Lane> byHash = new HashMap<>();
    /** The lanes whose cache lacks a part of their trail. */
    private final Set<Lane> incomplete = new LinkedHashSet<>();
    /** The incomplete lanes without a head. */
    private final Set<Lane> starving = new LinkedHashSet<>();

    private final OffsetRanges ranges;
    private final Changes changes;
    private final Consumer<RecordRange> onHead;
    private final LongConsumer onLost;
    private long cacheBytes;

    /** @param onHead receives each record that becomes the head of its lane */
    Lanes(OffsetRanges ranges, Changes changes, Consumer<RecordRange> onHead, LongConsumer onLost) {
        this.onLost = onLost;
        this.ranges = ranges;
        this.changes = changes;
        this.onHead = onHead;
    }

    /** Restores a lane's trail. Must precede the restoration of its ranges. */
    void restore(Row row) {
        Lane lane = new Lane(row.key(), row.field(3));
        lane.restore(row);
        byHash.put(lane.hash, lane);
        incomplete.add(lane);
        starving.add(lane);
    }

    /** Links a range that is not part of a trail to its lane. Returns false if it must wait for another head. */
    boolean attach(RecordRange range) {
        Lane lane = byHash.computeIfAbsent(range.lane, hash -> new Lane(hash, range.tenant));
        if (lane.head == null && range.state != RecordRange.State.BLOCKED) {
            lane.head = range;
            range.headOf = lane;
            if (lane.needsRescan()) {
                starving.remove(lane);
            }
            return true;
        }
        range.state = RecordRange.State.BLOCKED;
        lane.redriven = lane.redriven == null ? new ArrayDeque<>(1) : lane.redriven;
        lane.redriven.add(range);
        return false;
    }

    /** Adds a record to the trail of its lane. Returns false if its key has no unfinished record. */
    boolean follow(ScanResult found, int item) {
        Lane lane = byHash.get(found.lane(item));
        if (lane == null) {
            return false;
        }
        boolean complete = !lane.needsRescan();
        lane.extend(found.offset(item), found.offset(item));
        if (complete && !tryCache(lane, found, item, true)) {
            incomplete.add(lane);
        }
        changes.put(lane);
        return true;
    }

    private boolean tryCache(Lane lane, ScanResult found, int item, boolean mayGrow) {
        int limit = mayGrow && cacheBytes < MAX_CACHE_BYTES
                ? Math.min(MAX_CACHED_PER_LANE, CACHED_RECORDS / byHash.size())
                : 0;
        if (lane.cached() > limit) {
            return false;
        }
        cacheBytes -= lane.cacheBytes();
        lane.cache(found, item);
        cacheBytes += lane.cacheBytes();
        return true;
    }

    /** Makes the lane of a deleted head read its trail again, because the next records may be deleted too. */
    void dropCache(RecordRange head) {
        Lane lane = head.headOf;
        if (lane != null && lane.cached() > 0) {
            cacheBytes -= lane.cacheBytes();
            lane.clearCache();
            lane.position = lane.from;
            incomplete.add(lane);
        }
    }

    /** Moves a lane past its finished head. */
    void onFinished(RecordRange head) {
        Lane lane = head.headOf;
        if (lane != null) {
            head.headOf = null;
            advance(lane);
        }
    }

    private void advance(Lane lane) {
        lane.head = lane.redriven == null ? null : lane.redriven.poll();
        if (lane.head != null) {
            lane.head.headOf = lane;
            changes.put(lane.head);
            onHead.accept(lane.head);
        } else if (lane.cached() > 0) {
            cacheBytes -= lane.cacheBytes();
            lane.head = lane.takeCached();
            lane.head.headOf = lane;
            cacheBytes += lane.cacheBytes();
            onLost.accept(lane.takeMissing());
            lane.store(changes);
            ranges.add(lane.head);
            onHead.accept(lane.head);
        } else if (lane.needsRescan()) {
            starving.add(lane);
        } else {
            onLost.accept(lane.records);
            byHash.remove(lane.hash);
            changes.remove(lane);
        }
    }

    /** Returns the lane whose turn it is to be rescanned, or null. */
    Trail nextStarving() {
        return Trail.takeTurn(starving);
    }

    boolean hasStarving() {
        return !starving.isEmpty();
    }

    /** Refills every lane that continues within the rescanned offsets, so that lanes share their rescans. */
    void onRescan(ScanResult found, boolean mayGrow) {
        for (int i = 0; i < found.size() && !incomplete.isEmpty(); i++) {
            Lane lane = byHash.get(found.lane(i));
            if (lane != null && lane.expects(found, i)) {
                lane.position = found.offset(i);
                lane.full = !tryCache(lane, found, i, mayGrow);
            }
        }
        for (Iterator<Lane> each = incomplete.iterator(); each.hasNext(); ) {
            Lane lane = each.next();
            if (lane.endRescan(found) && lane.head == null) {
                starving.remove(lane);
                advance(lane);
            }
            if (!lane.needsRescan()) {
                each.remove();
            }
        }
    }

    Collection<Lane> all() {
        return byHash.values();
    }

    long heapBytes() {
        return (long) LANE_BYTES * byHash.size() + cacheBytes;
    }
}
