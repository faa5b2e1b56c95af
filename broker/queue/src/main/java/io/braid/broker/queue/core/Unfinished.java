package io.braid.broker.queue.core;

import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.queue.store.Changes;
import io.braid.broker.queue.store.ReplayedRows;
import io.braid.broker.queue.store.Row;
import io.braid.broker.queue.store.Stored;
import io.braid.broker.share.QueueEvents;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The unfinished records below a queue's cursor, and their transitions. Each such record is in exactly one place: a range, the trail of a lane,
 * the trail of a tenant, or a delayed span. Owned by the shard thread.
 */
final class Unfinished {
    private static final int EMPTY_BYTES = 1400;
    private static final int CHANGE_BYTES = 8;

    final Changes changes = new Changes();
    final OffsetRanges ranges = new OffsetRanges(changes);
    final Tenants tenants;
    final Lanes lanes = new Lanes(ranges, changes, this::schedule, this::onLost);
    final DelayedSpans spans = new DelayedSpans(changes);
    final DeadLetterHistory history = new DeadLetterHistory(changes);
    final DeadLetters deadLetters;
    final Locks locks;

    private final PriorityQueue<RecordRange> waiting = new PriorityQueue<>(1, (a, b) -> Long.compare(a.dueMs, b.dueMs));
    private final ShareQueue queue;

    Unfinished(ShareQueue queue) {
        this.queue = queue;
        tenants = new Tenants(changes, queue.memory().maxWaitingPerTenant(), this::onLost);
        deadLetters = new DeadLetters(queue, ranges, changes, history);
        locks = new Locks(queue, this);
    }

    void restore(ReplayedRows rows) {
        rows.of(Row.Table.LANE).forEach(lanes::restore);
        rows.of(Row.Table.TENANT).forEach(tenants::restore);
        rows.of(Row.Table.DELAYED_SPAN).forEach(spans::restore);
        rows.of(Row.Table.DEAD_LETTER_INTENT).forEach(deadLetters::restore);
        history.restore(rows);
        for (Row row : rows.of(Row.Table.RANGE)) {
            RecordRange range = RecordRange.of(row);
            ranges.restore(range);
            place(range);
        }
    }

    void snapshot(Consumer<Stored> parts) {
        ranges.all().forEach(parts);
        trails().forEach(parts);
        spans.all().forEach(parts);
        history.snapshot(parts);
        if (deadLetters.hasIntent()) {
            parts.accept(deadLetters);
        }
    }

    /** Takes an item that the cursor passes. */
    void admit(ScanResult found, int item) {
        if (!spans.offer(found, item, queue.nowMs())
                && (found.isUnorderedDelay(item) || !tenants.postpone(found, item))) {
            boolean idle = tenants.isIdle(found.tenant(item));
            enter(found, item, found.offset(item), found.lastOffset(item));
            if (idle) {
                tenants.onArrival(found.tenant(item));
            }
        }
    }

    void refillTenants(ScanResult found) {
        tenants.onRescan(found, (item, first, last) -> {
            boolean fits = queue.memory().mayAddRanges();
            if (fits) {
                enter(found, item, first, last);
            }
            return fits;
        });
    }

    private void enter(ScanResult found, int item, long first, long last) {
        if (found.lane(item) == ScanResult.NONE || !lanes.follow(found, item)) {
            add(new RecordRange(first, last, found.recordBytes(item), found.lane(item), found.tenant(item))
                    .due(found.dueMs(item)));
        }
    }

    void add(RecordRange range) {
        ranges.add(range);
        place(range);
    }

    /** Adds redriven records. A redrive is the only way to deliver a record whose due time is unreadable. */
    void addRedriven(RecordRange range, long dueMs) {
        range.dueMs = Math.max(0, dueMs);
        if (dueMs == ScanResult.MALFORMED) {
            queue.report("The redrive delivers offset " + range.first
                    + " immediately, because its delay header is unreadable.");
        }
        add(range);
    }

    private void place(RecordRange range) {
        if (range.isDead()) {
            deadLetters.add(range);
        } else if (range.lane == ScanResult.NONE || lanes.attach(range)) {
            schedule(range);
        }
    }

    /** An invalid delay also passes through {@link #promoteDue}, so that a lane of such records needs no recursion. */
    void schedule(RecordRange range) {
        if (range.dueMs > queue.nowMs() || range.cause != DeadLetterBatch.Cause.NONE) {
            range.state = RecordRange.State.WAITING;
            waiting.add(range);
            tenants.onWaiting(range, 1);
        } else {
            tenants.addReady(range);
        }
    }

    void promoteDue() {
        while (nextDueMs() <= queue.nowMs()) {
            RecordRange range = waiting.remove();
            tenants.onWaiting(range, -1);
            if (range.cause == DeadLetterBatch.Cause.INVALID_DELAY) {
                queue.count(QueueEvents.Kind.INVALID_DELAY, 1);
                fail(range, range.cause);
            } else {
                tenants.addReady(range);
            }
        }
    }

    long nextDueMs() {
        return waiting.isEmpty() ? DeadlineHeap.NEVER : waiting.element().dueMs;
    }

    /** Finishes the deleted ranges that are ready or waiting. Returns whether trails or due spans may have lost records too. */
    boolean onDeleted(DeletedOffsets deleted) {
        List<RecordRange> lost = ranges.all().stream()
                .filter(range -> (range.state == RecordRange.State.READY || range.state == RecordRange.State.WAITING)
                        && deleted.covers(range))
                .toList();
        if (!lost.isEmpty()) {
            waiting.removeIf(deleted::covers);
            tenants.removeReady(deleted::covers);
        }
        for (RecordRange range : lost) {
            if (range.state == RecordRange.State.WAITING) {
                tenants.onWaiting(range, -1);
            }
            lanes.dropCache(range);
            finish(range);
            onLost(range.count());
        }
        return !lost.isEmpty()
                || spans.nextDueMs() <= queue.nowMs()
                || trails().anyMatch(trail -> trail.from < deleted.logStartOffset());
    }

    private void onLost(long records) {
        queue.onLost(records);
    }

    void finish(RecordRange range) {
        ranges.remove(range);
        lanes.onFinished(range);
    }

    /** Gives up on a range. Its lane continues immediately, so that an unavailable dead-letter topic blocks no record. */
    void fail(RecordRange range, DeadLetterBatch.Cause cause) {
        queue.requireWrite();
        // Only a rejection is a worker's decision against a record, so all others stay available to a redrive.
        if (!queue.writesDeadLetters() && cause == DeadLetterBatch.Cause.REJECTED) {
            finish(range);
            return;
        }
        range.state = RecordRange.State.DEAD;
        range.cause = cause;
        changes.put(range);
        deadLetters.add(range);
        lanes.onFinished(range);
    }

    Stream<Trail> trails() {
        return Stream.<Trail>concat(lanes.all().stream(), tenants.trailing().stream())
                .filter(Trail::hasRecords);
    }

    /** Returns the lowest offset of each range, trail and span. */
    LongStream firstOffsets() {
        return LongStream.concat(
                ranges.all().stream().mapToLong(range -> range.first),
                LongStream.concat(
                        trails().mapToLong(trail -> trail.from),
                        spans.all().stream().mapToLong(span -> span.first)));
    }

    /** Returns whether another ordering can start without overtaking a record. Delayed records without a lane have no order. */
    boolean allowsNewOrdering() {
        return lanes.all().isEmpty()
                && tenants.readyRecords() == 0
                && locks.records() == 0
                && waiting.stream().allMatch(range -> range.deliveries == 0);
    }

    boolean isEmpty() {
        return heapBytes() == EMPTY_BYTES;
    }

    long heapBytes() {
        return EMPTY_BYTES
                + ranges.heapBytes()
                + lanes.heapBytes()
                + tenants.heapBytes()
                + spans.heapBytes()
                + history.heapBytes()
                + (long) CHANGE_BYTES * changes.size();
    }
}
