package io.braid.broker.queue.core;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.queue.store.Row;
import io.braid.broker.share.DelaySyntax;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;

/** Owns a queue's cursor, and decides which part of the log to scan next. One scan runs at a time. Owned by the shard thread. */
@SuppressWarnings("EnumOrdinal") // the ordinals are part of the format
final class Intake {
    private static final long UNKNOWN = -1;

    /** The expiry stamp of a queue that has just started, which has not lost the records that expired earlier. */
    private static final long UNSEEN = Long.MAX_VALUE;
    /** Forward scans start small and double, so that a group with very many partitions reads little ahead in each. */
    private static final int FIRST_SCAN_ITEMS = 64;

    private static final int MAX_SCAN_ITEMS = 4096;
    /** A view's cursor runs ahead to find every waiting tenant, until this many have ready records. */
    private static final int MAX_READY_TENANTS = 1024;

    private static final int MAX_READY_RECORDS = 4096;
    private static final int MAX_REDRIVEN_PAGES = 32;
    private static final long READ_AHEAD_MS = 10_000;
    private static final long RETRY_SOON_MS = 20;
    private static final long RETRY_MS = 1000;

    /** The reasons for a scan, which take turns. */
    private enum Need {
        NEW_RECORDS,
        DELAYED_RECORDS,
        LANE,
        TENANT,
        REDRIVEN
    }

    private static final Need[] NEEDS = Need.values();

    private final ShareQueue queue;
    /** Every record below this offset is finished or in {@link Unfinished}. */
    private long cursor = UNKNOWN;
    // The settings under which the trails were created; they follow the group's settings once that is safe.
    private QueueOrdering ordering = QueueOrdering.NONE;
    private boolean delays;

    /** The ordering that created the lanes. They outlast it if the group turns ordering off. */
    private QueueOrdering laneOrdering = QueueOrdering.NONE;
    /** The scanned items from the cursor on, starting at {@link #nextItem}, or null. */
    private ScanResult ahead;

    private int nextItem;
    /** Whether a forward scan may find anything. */
    private boolean unread = true;

    /** Whether a reset has just set the cursor, possibly below the log start. */
    private boolean requested;

    /** A view's expiry stamp when the queue last saw it. It matters, and is stored, only while it is above the cursor. */
    private long expiryStamp;

    private long passed;
    private boolean scanning;
    private int scanItems = FIRST_SCAN_ITEMS;
    private int turn;
    private long retryAtMs;
    private String failure = "";
    private String obstacle = "";

    Intake(ShareQueue queue) {
        this.queue = queue;
    }

    void restore(Row row) {
        cursor = row.field(0);
        ordering = QueueOrdering.values()[(int) row.field(1)];
        delays = row.field(2) != 0;
        laneOrdering = row.width() > 3 ? QueueOrdering.values()[(int) row.field(3)] : ordering;
        expiryStamp = row.width() > 4 ? row.field(4) : 0;
    }

    Row toRow() {
        long[] fields = {cursor, ordering.ordinal(), delays ? 1 : 0, laneOrdering.ordinal(), expiryStamp};
        // The last two fields are omitted while restore() can derive them.
        int width = laneOrdering == ordering ? 3 : 4;
        return new Row(Row.Table.POSITION, 0, expiryStamp > cursor ? fields : Arrays.copyOf(fields, width));
    }

    void startAt(long offset) {
        requested = true;
        expiryStamp = queue.isView() ? UNSEEN : 0;
        cursor = offset;
    }

    /** Continues at a packed cursor. Unlike after a reset, deleted records from it on count as lost. */
    void resumeAt(long offset) {
        cursor = offset;
    }

    /** Returns whether a reset may have left the cursor below the log start. */
    boolean isRequested() {
        return requested;
    }

    boolean isStarted() {
        return cursor != UNKNOWN;
    }

    long cursor() {
        return cursor;
    }

    boolean isOrdered() {
        return ordering != QueueOrdering.NONE;
    }

    boolean isScanning() {
        return scanning;
    }

    /** Returns why the log cannot be read, or "". */
    String failure() {
        return failure;
    }

    /** Returns why the cursor cannot advance, or "". */
    String obstacle() {
        return obstacle;
    }

    void onNewRecords() {
        unread = true;
    }

    boolean hasUnread() {
        return unread || ahead != null;
    }

    /** Returns the number of records that the cursor has passed since the queue was loaded. */
    long passed() {
        return passed;
    }

    /** Moves the cursor of a partition past deleted records. Most offsets of a view are not its records. */
    void onLogStart(long logStartOffset) {
        if (scanning || queue.isView()) {
            return;
        }
        if (cursor < logStartOffset) {
            queue.onLost(requested ? 0 : logStartOffset - cursor);
            queue.requireWrite();
            cursor = logStartOffset;
            dropAhead();
        }
        requested = false;
    }

    /** Returns whether retention has deleted a record of a view that the cursor has not passed, since the last call. */
    boolean onExpiryStamp(long stamp) {
        boolean overtaken = stamp > Math.max(cursor, expiryStamp);
        if (overtaken || expiryStamp == UNSEEN) {
            expiryStamp = stamp;
            queue.requireWrite();
        }
        return overtaken;
    }

    /** Returns why the due records of a view do not take turns by tenant, or "". */
    String unfairness(Unfinished unfinished) {
        return queue.isView()
                        && unfinished.spans.nextDueMs() < queue.nowMs() - READ_AHEAD_MS
                        && unfinished.tenants.readyRecords() >= MAX_READY_RECORDS
                        && !queue.memory().mayReadAhead()
                ? "Too many delayed records are overdue to let tenants take turns, so one tenant's records can delay those of others. Add workers, or give the broker a larger heap."
                : "";
    }

    /** Frees the scanned items that the cursor has not passed. */
    void dropAhead() {
        unread |= ahead != null;
        ahead = null;
        scanItems = FIRST_SCAN_ITEMS;
    }

    long heapBytes() {
        return ahead == null ? 0 : ahead.heapBytes();
    }

    /** Returns the mode of a scan that finds only the lanes of new records. */
    Scan.Mode laneMode() {
        return mode(ordering, DelaySyntax.NONE);
    }

    private Scan.Mode mode(QueueOrdering withOrdering) {
        return mode(withOrdering, delays ? DelaySyntax.EXTENDED : DelaySyntax.NONE);
    }

    private Scan.Mode mode(QueueOrdering withOrdering, DelaySyntax withDelays) {
        return new Scan.Mode(
                withOrdering,
                withDelays,
                queue.settings().readCommitted(),
                queue.settings().deadLetters().topic());
    }

    /** Tries to make a number of records ready, without reading the log. */
    void fill(long wanted) {
        Unfinished unfinished = queue.unfinished();
        unfinished.promoteDue();
        for (int i = 0;
                i < MAX_REDRIVEN_PAGES
                        && !queue.settings().delays()
                        && unfinished.history.isRedriving()
                        && lacksRecords(wanted)
                        && queue.memory().mayAddRanges();
                i++) {
            unfinished.history.takeOldest().forEach(unfinished::add);
        }
        obstacle = followSettings()
                ? ""
                : "The queue reads no new records until it has finished those that it read before share.ordering or share.delay.enable changed. Restore the setting to continue now.";
        if (ahead != null && !ahead.scan().mode().equals(mode(ordering))) {
            dropAhead();
        }
        while (ahead != null && obstacle.isEmpty()) {
            if (nextItem == ahead.size()) {
                cursor = ahead.endOffset();
                ahead = null;
            } else if (queue.isView()
                    ? unfinished.tenants.readyTenants() >= MAX_READY_TENANTS
                    : !lacksRecords(wanted)) {
                break;
            } else if (queue.memory().mayAdmit()) {
                unfinished.admit(ahead, nextItem);
                passed += ahead.count(nextItem);
                cursor = ahead.lastOffset(nextItem++) + 1;
            } else {
                obstacle = QueueMemory.EXHAUSTED;
                queue.warn(obstacle);
            }
        }
        if (ahead == null
                && unread
                && isStarted()
                && obstacle.isEmpty()
                && unfinished.isEmpty()
                && !queue.memory().mayAdmit()) {
            obstacle = QueueMemory.EXHAUSTED; // the result of a scan needs memory too
        }
        unfinished.promoteDue();
    }

    private boolean lacksRecords(long wanted) {
        return queue.unfinished().tenants.readyRecords() < wanted;
    }

    /** Adopts changed settings. Returns false while a rescan with them would find other records than the cursor left in the trails. */
    private boolean followSettings() {
        QueueOrdering wanted = queue.settings().ordering().resolve(queue.isView());
        if (wanted == ordering && queue.settings().delays() == delays) {
            return true;
        }
        Unfinished unfinished = queue.unfinished();
        if (scanning
                || !unfinished.tenants.trailing().isEmpty()
                || (wanted != ordering && wanted != QueueOrdering.NONE && !unfinished.allowsNewOrdering())) {
            return false;
        }
        if (unfinished.lanes.all().isEmpty()) {
            laneOrdering = wanted;
        }
        ordering = wanted;
        delays = queue.settings().delays();
        unfinished.spans.closeSpan();
        return true;
    }

    /** Returns whether {@link #startScan} has work. */
    boolean needsScan() {
        return !scanning && queue.nowMs() >= retryAtMs && (!isStarted() || nextNeed() != null);
    }

    private Need nextNeed() {
        for (int i = 0; i < NEEDS.length; i++, turn = (turn + 1) % NEEDS.length) {
            if (has(NEEDS[turn])) {
                return NEEDS[turn];
            }
        }
        return null;
    }

    private boolean has(Need need) {
        Unfinished unfinished = queue.unfinished();
        return switch (need) {
            case NEW_RECORDS -> unread && ahead == null && obstacle.isEmpty();
            case REDRIVEN ->
                queue.settings().delays()
                        && unfinished.history.isRedriving()
                        && lacksRecords(MAX_READY_RECORDS)
                        && queue.memory().mayAddRanges();
            case LANE -> unfinished.lanes.hasStarving();
            case TENANT -> unfinished.tenants.hasStarving() && queue.memory().mayAddRanges();
            case DELAYED_RECORDS -> {
                long dueInMs = unfinished.spans.nextDueMs() - queue.nowMs();
                yield dueInMs <= READ_AHEAD_MS
                        && ((queue.isView() && queue.memory().mayReadAhead()) || lacksRecords(MAX_READY_RECORDS))
                        && (queue.memory().mayReadAhead()
                                || (dueInMs <= DelayedSpans.SOON_MS / 2
                                        && queue.memory().mayAddRanges()));
            }
        };
    }

    /** Returns the time at which an active queue must check for work that no event announces. */
    long deadlineMs() {
        long nowMs = queue.nowMs();
        if (retryAtMs > nowMs) {
            return retryAtMs;
        }
        Unfinished unfinished = queue.unfinished();
        long pollMs = nowMs + DelayedSpans.SOON_MS / 4;
        if (obstacle.equals(QueueMemory.EXHAUSTED)) {
            // Any number of queues can wait for memory, so together they poll about once per millisecond.
            return Math.max(pollMs, Math.min(nowMs + queue.queuesInShard(), unfinished.spans.nextDueMs()));
        }
        if (!obstacle.isEmpty() || unfinished.history.isRedriving() || unfinished.tenants.hasStarving()) {
            return pollMs;
        }
        return unfinished.spans.all().isEmpty()
                ? DeadlineHeap.NEVER
                : Math.max(pollMs, unfinished.spans.nextDueMs() - READ_AHEAD_MS);
    }

    void startScan() {
        if (!isStarted()) {
            findStart();
            return;
        }
        Need need = NEEDS[turn];
        turn = (turn + 1) % NEEDS.length;
        switch (need) {
            case NEW_RECORDS -> scanForward();
            case DELAYED_RECORDS -> rescan(queue.unfinished().spans.startRescan());
            case LANE -> rescan(queue.unfinished().lanes.nextStarving(), laneOrdering);
            case TENANT -> rescan(queue.unfinished().tenants.nextStarving(), ordering);
            case REDRIVEN -> readRedriven();
        }
    }

    private void findStart() {
        boolean added = queue.isAdded();
        long timestampMs = added ? QueueSettings.EARLIEST : queue.startTimestampMs();
        await(queue.io().findOffset(timestampMs), offset -> {
            cursor = added ? 0 : offset; // the records that an added partition no longer has are lost
            expiryStamp = queue.isView() && !added && timestampMs != QueueSettings.LATEST ? UNSEEN : 0;
            queue.requireWrite(); // another leader could find a later offset
        });
    }

    private void scanForward() {
        queue.onForwardScan();
        unread = false;
        int items =
                queue.memory().mayReadAhead() || queue.memory().mayGrow() ? scanItems : QueueMemory.GUARANTEED_RANGES;
        await(queue.io().scan(new Scan(Scan.Kind.FORWARD, cursor, Long.MAX_VALUE, items, mode(ordering))), found -> {
            onLogStart(found.logStartOffset());
            if (onExpiryStamp(found.expiryStamp())) {
                queue.losses().addUncounted();
            }
            ahead = found;
            nextItem = 0;
            unread |= found.hasMore();
            scanItems = found.hasMore() ? Math.min(MAX_SCAN_ITEMS, 2 * scanItems) : scanItems;

            if (!found.problem().isEmpty()) {
                queue.report(found.problem());
            }
        });
    }

    private void rescan(Trail trail, QueueOrdering withOrdering) {
        await(
                queue.io().scan(new Scan(Scan.Kind.AGAIN, trail.position, cursor, MAX_SCAN_ITEMS, mode(withOrdering))),
                found -> {
                    // Lanes come first, because the tenants' records extend them beyond the rescanned offsets.
                    if (withOrdering == laneOrdering) {
                        queue.unfinished().lanes.onRescan(found, queue.memory().mayGrow());
                    }
                    if (withOrdering == ordering) {
                        queue.unfinished().refillTenants(found);
                    }
                });
    }

    /** The history has no due times, so a redrive reads them again. */
    private void readRedriven() {
        DeadLetterHistory history = queue.unfinished().history;
        List<DeadLetterHistory.Page> pages = history.redriving(MAX_REDRIVEN_PAGES);
        await(
                queue.io().findDueTimes(RecordRange.offsetsOf(pages.stream().flatMap(DeadLetterHistory.Page::ranges))),
                dueTimes -> {
                    for (DeadLetterHistory.Page page : pages) {
                        if (history.isOldest(page) && queue.memory().mayAddRanges()) {
                            history.takeOldest()
                                    .forEach(range -> queue.unfinished()
                                            .addRedriven(
                                                    range,
                                                    dueTimes.floorEntry(range.first)
                                                            .getValue()));
                        }
                    }
                });
    }

    private void rescan(DelayedSpan span) {
        await(
                queue.io()
                        .scan(new Scan(
                                Scan.Kind.DELAYED,
                                span.first,
                                span.last + 1,
                                Integer.MAX_VALUE,
                                mode(span.ordering, span.syntax))),
                found -> {
                    Unfinished unfinished = queue.unfinished();
                    int maxRecords = queue.memory().mayGrow() ? Integer.MAX_VALUE : QueueMemory.GUARANTEED_RANGES;
                    queue.onLost(unfinished.spans.onRescan(
                            span, found, queue.nowMs(), queue.memory().mayReadAhead(), maxRecords, unfinished::add));
                });
    }

    private <T> void await(CompletableFuture<T> read, Consumer<T> onResult) {
        scanning = true;
        queue.await(
                read,
                result -> {
                    scanning = false;
                    failure = "";
                    onResult.accept(result);
                },
                reason -> {
                    scanning = false;
                    unread = true;
                    boolean passing = reason instanceof NotLeaderOrFollowerException;
                    retryAtMs = queue.nowMs() + (passing ? RETRY_SOON_MS : RETRY_MS);
                    if (!passing) {
                        failure = "The queue cannot read its log: " + reason.getMessage();
                        queue.warn(failure);
                    }
                });
    }
}
