package io.braid.broker.queue.core;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.queue.store.ReplayedRows;
import io.braid.broker.queue.store.Row;
import io.braid.broker.queue.store.Stored;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery.Availability;
import io.braid.broker.share.QueueEvents;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueSubscriptions;
import io.braid.broker.share.QueueWaiter;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * One share group's delivery state for one partition: a cursor ({@link Intake}) and the {@link Unfinished} records below it. Every
 * operation runs between {@link #begin} and {@link #settle}. A queue without unfinished records has no timer and writes nothing. Owned by the shard thread.
 */
final class ShareQueue implements QueueTable.Entry {
    private static final int IDLE_BYTES = 700;
    /** A queue reads ahead for this long after a fetch, even if no other fetch waits. */
    private static final long ACTIVE_MS = 10_000;
    /** The time after which another waiter is woken, in case the first one has found records elsewhere. */
    private static final long WAKE_AGAIN_MS = 10;

    private static final int MAX_UNWRITTEN_CHANGES = 4096;
    /** Bounds the scan after a failover. It must exceed 1, because on a view, the write itself moves the cursor. */
    private static final long MAX_UNWRITTEN_OFFSETS = 1 << 18;

    private static final int SNAPSHOT_ROWS = 512;
    private static final long REPORT_MS = 3_600_000;

    /** The key among deadlines and in snapshots. */
    final String name;

    private final QueueId id;
    private final QueueCore core;
    private final Intake intake = new Intake(this);
    private final QueueMemory memory;
    private final Set<QueueWaiter> waiters = new LinkedHashSet<>(2);
    private final AtomicBoolean urgent = new AtomicBoolean();
    private final boolean view;
    private final String topicName;
    private final long idleBytes;

    // These are null while they are not needed.
    private Unfinished unfinished;
    private QueueIo io;
    private Losses losses;

    private QueueSettings settings;
    /** The cursor in the log, or -1 if the queue is not stored. */
    private long writtenCursor = -1;

    private boolean mustWrite;
    private boolean ownerWritten;
    private boolean hasDelivered;
    private long activeUntilMs;
    private long wakeAtMs;
    private String reported = "";
    private long reportedUntilMs;
    /** Whether the queue was unpacked only so that retention checks see its backlog. */
    private boolean backlogWatched;

    private boolean closed;

    /** Whether no operation has run since the queue was restored. It then has no timer and no I/O. */
    private boolean dormant;

    ShareQueue(QueueCore core, String name, QueueId id, TopicImage topic) {
        this.core = core;
        this.name = name;
        this.id = id;
        view = topic.isView();
        topicName = topic.name();
        idleBytes = idleBytes(id, topic);
        memory = new QueueMemory(this, core);
    }

    static long idleBytes(QueueId id, TopicImage topic) {
        return IDLE_BYTES + CoordinatorFootprint.of(id.group()) + topic.name().length();
    }

    void restore(ReplayedRows rows) {
        rows.of(Row.Table.POSITION).stream().filter(row -> row.key() == 0).forEach(intake::restore);
        memory.setOwner(QueueBudget.Owner.of(rows));
        losses = Losses.restore(this, rows);
        writtenCursor = intake.cursor();
        unfinished().restore(rows);
        memory.charge(heapBytes());
        dormant = true;
    }

    void startAt(long offset) {
        intake.startAt(offset);
        requireWrite();
    }

    void resumeAt(long cursor) {
        intake.resumeAt(cursor);
        requireWrite();
    }

    // ---- operations

    /** Applies the current settings and time. */
    ShareQueue begin() {
        QueueSettings current = core.settings(id.group());
        if (!current.equals(settings)) {
            intake.onNewRecords(); // the isolation level may have changed
        }
        settings = current;
        if (unfinished != null) {
            unfinished.locks.expire();
        }
        return this;
    }

    Acquisition acquire(QueueWaiter waiter, Allowance allowance) {
        activeUntilMs = nowMs() + ACTIVE_MS;
        wakeAtMs = 0;
        if (view) {
            waiter.watchUrgency(urgent);
        }
        if (memory.chargeTo(allowance.demand.principal())) {
            ownerWritten = false;
            mustWrite |= isStored();
        }
        Locks locks = unfinished().locks;
        // Searching for more free keys than can be locked would scatter later deliveries over the log.
        intake.fill(Math.max(1, Math.min(allowance.records(), settings.maxRecordLocks() - locks.records())));
        List<AcquiredRange> acquired = locks.acquire(allowance);
        if (!acquired.isEmpty() || locks.canAcquire()) {

            if ((intake.isOrdered() || !hasDelivered) && !mustWrite) {
                // A deposed leader cannot commit this record, so it cannot deliver a record that its key has already
                // passed.
                // After a failed write has reloaded the queue, it also stops deliveries that could not be acknowledged.
                core.write(new QueueRecord(id, false, List.of()));
            }
            hasDelivered = true;
            waiters.remove(waiter);
            return Acquisition.of(acquired, Availability.READY);
        }
        if (!intake.failure().isEmpty()) {
            return Acquisition.failed(Errors.KAFKA_STORAGE_ERROR, intake.failure());
        }
        waiters.add(waiter);
        if (locks.isHolder(allowance.demand.member())
                && (intake.isOrdered() || unfinished.tenants.readyRecords() > 0)) {
            return Acquisition.of(acquired, Availability.HELD);
        }
        return Acquisition.of(
                acquired, intake.isScanning() || intake.needsScan() ? Availability.READING : Availability.EMPTY);
    }

    Errors acknowledge(String member, List<Acknowledgement> acknowledgements) {
        boolean forbidden = !settings.renewals()
                && acknowledgements.stream().anyMatch(one -> one.type() == Acknowledgement.Type.RENEW);
        if (forbidden || !unfinished().locks.holds(member, acknowledgements)) {
            return Errors.INVALID_RECORD_STATE;
        }
        correct(member, acknowledgements);
        return Errors.NONE;
    }

    /** Applies acknowledgements to the records that the member still holds. Returns the number of gaps among them. */
    long correct(String member, List<Acknowledgement> acknowledgements) {
        return unfinished().locks.apply(member, acknowledgements);
    }

    void leave(String member, QueueWaiter waiter, boolean release) {
        waiters.remove(waiter);
        if (release) {
            unfinished().locks.releaseAll(member);
        }
    }

    /** No commit announces new settings, or the deletion of a topic whose open transaction has stopped a view's cursor. */
    void onMetadataChanged() {
        if (dormant || view || !core.settings(id.group()).equals(settings)) {
            intake.onNewRecords();
            begin().settle();
        }
    }

    long redrive() {
        long records = unfinished().history.redrive();
        mustWrite |= records > 0;
        count(QueueEvents.Kind.REDRIVEN, records);
        return records;
    }

    void watchBacklog() {
        backlogWatched = true;
    }

    boolean mayLoseRecords() {
        return unfinished != null || losses != null || intake.hasUnread();
    }

    boolean hasDeadLetters() {
        return unfinished != null && unfinished.history.heapBytes() > 0;
    }

    RetentionCheck retentionCheck(long round, boolean redrive) {
        return (losses == null ? new Losses(this) : losses)
                .check(
                        core.moves().clientId(id),
                        intake,
                        unfinished == null ? new Unfinished(this) : unfinished,
                        round,
                        redrive);
    }

    void onChecked(RetentionCheck check, RetentionCheck.Result result, boolean redrive) {
        DeletedOffsets deleted = result.deleted();
        boolean overtaken = intake.onExpiryStamp(result.expiryStamp());
        if (overtaken) {
            losses().addUncounted();
        }
        if (overtaken || result.lostUnread() > 0) {
            intake.dropAhead();
        }
        intake.onLogStart(deleted.logStartOffset());
        unfinished().deadLetters.onDeleted(deleted, redrive);
        if (unfinished.onDeleted(deleted)) {
            activeUntilMs = nowMs() + ACTIVE_MS; // rescans count the deleted records of trails and spans
        }
        losses().onChecked(check, result);
        losses = losses.isEmpty() ? null : losses;
    }

    /** Reports records that were deleted before they were finished. */
    void onLost(long records) {
        if (records > 0) {
            losses().add(records);
            backlogWatched = false;
        }
    }

    Losses losses() {
        if (losses == null) {
            losses = new Losses(this);
        }
        return losses;
    }

    QueueSummary summary() {
        Unfinished records = unfinished == null ? new Unfinished(this) : unfinished;
        String problem = Stream.of(
                        intake.failure(),
                        intake.obstacle(),
                        intake.unfairness(records),
                        losses == null ? "" : losses.problem(),
                        records.tenants.problem(),
                        records.deadLetters.problem(),
                        nowMs() < reportedUntilMs ? reported : "")
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" "));
        return QueueSummary.of(core.moves().clientId(id), intake.cursor(), intake.laneMode(), records, problem);
    }

    /** Ends an operation: starts the work that has become possible, and writes the changes that a response depends on. */
    void settle() {
        dormant = false;
        boolean active = !waiters.isEmpty() || nowMs() < activeUntilMs;
        if (active) {
            intake.fill(1);
            wakeNext();
        } else {
            intake.dropAhead();
            unfinished().promoteDue();
        }
        if (!intake.isScanning()) {
            core.scans().release(this);
        }
        if (active && intake.needsScan() && core.scans().acquire(this)) {
            intake.startScan();
        }
        urgent.set(unfinished.tenants.hasArrivals());
        unfinished.deadLetters.poll();
        if (mustWrite
                || unfinished.changes.size() > MAX_UNWRITTEN_CHANGES
                || intake.cursor() - writtenCursor > MAX_UNWRITTEN_OFFSETS) {
            core.write(takeChanges());
        }
        core.schedule(name, deadlineMs(active));
        memory.reviewSlot(!intake.isScanning() && unfinished.isEmpty());
        if (unfinished.isEmpty()) {
            unfinished = null;
        }
        memory.charge(heapBytes());
        if (!active && !isStored() && !intake.isScanning()) {
            core.forget(this);
        } else if (isDrained(active) && core.wideTopics().covers(id)) {
            packUnlessNeeded();
        }
    }

    private void packUnlessNeeded() {
        long keepUntilMs = Math.max(activeUntilMs, reportedUntilMs);
        if (!memory.isPlentiful()
                || (nowMs() >= keepUntilMs && losses == null && !backlogWatched && !intake.isRequested())) {
            core.wideTopics().pack(this, intake.cursor(), intake.hasUnread());
        } else if (nowMs() < keepUntilMs) {
            core.schedule(name, keepUntilMs);
        }
    }

    /** Returns whether the cursor is the queue's only state, and no fetch needs a scan. */
    private boolean isDrained(boolean active) {
        return unfinished == null && isStored() && !intake.isScanning() && !(active && intake.hasUnread());
    }

    @Override
    public void onDeadline() {
        begin().settle();
    }

    /** Wakes one fetch at a time. Its acquisition wakes the next if records remain. */
    private void wakeNext() {
        if (waiters.isEmpty() || nowMs() < wakeAtMs || !unfinished.locks.canAcquire()) {
            return;
        }
        for (Iterator<QueueWaiter> each = waiters.iterator(); each.hasNext(); ) {
            QueueWaiter waiter = each.next();
            each.remove();
            if (waiter.wake()) {
                wakeAtMs = nowMs() + WAKE_AGAIN_MS;
                return;
            }
        }
    }

    private long deadlineMs(boolean active) {
        long deadlineMs = Math.min(
                unfinished.locks.nextExpiryMs(), Math.min(unfinished.deadLetters.deadlineMs(), unfinished.nextDueMs()));
        if (!active) {
            return deadlineMs;
        }
        deadlineMs = Math.min(deadlineMs, intake.deadlineMs());
        if (waiters.isEmpty()) {
            return Math.min(deadlineMs, activeUntilMs);
        }
        return unfinished.locks.canAcquire() ? Math.min(deadlineMs, wakeAtMs) : deadlineMs;
    }

    private QueueRecord takeChanges() {
        List<Row> rows = new ArrayList<>(1 + (unfinished == null ? 0 : unfinished.changes.size()));
        rows.add(intake.toRow());
        if (losses != null) {
            losses.addTo(rows);
        }
        if (!ownerWritten) {
            rows.add(memory.owner().toRow());
            ownerWritten = true;
        }
        if (unfinished != null) {
            unfinished.changes.drainTo(rows);
        }
        QueueRecord record = new QueueRecord(id, !isStored(), rows);
        writtenCursor = intake.cursor();
        mustWrite = false;
        return record;
    }

    /** Writes the pending changes first, so that the log is consistent after each of the records. */
    @Override
    public void snapshot(Consumer<QueueRecord> records) {
        if (!isStored()) {
            return;
        }
        ownerWritten = false;
        records.accept(takeChanges());
        List<Stored> parts = new ArrayList<>();
        if (unfinished != null) {
            unfinished.snapshot(parts::add);
        }
        for (int from = 0; from < parts.size(); from += SNAPSHOT_ROWS) {
            records.accept(new QueueRecord(
                    id,
                    false,
                    parts.subList(from, Math.min(parts.size(), from + SNAPSHOT_ROWS)).stream()
                            .map(Stored::toRow)
                            .toList()));
        }
    }

    /** Ignores the results of I/O in flight, and lets the waiting fetches find out what has replaced this queue. */
    void close() {
        closed = true;
        memory.charge(0);
        memory.releaseSlot();
        if (io != null) {
            io.close();
        }
        waiters.forEach(QueueWaiter::wake);
        waiters.clear();
    }

    // ---- services for the parts of the queue

    /** Passes the outcome of I/O to a later operation on this queue. */
    <T> void await(CompletableFuture<T> future, Consumer<T> onResult, Consumer<Throwable> onFailure) {
        var unused = future.whenComplete((result, thrown) -> post(() -> {
            if (thrown == null) {
                onResult.accept(result);
            } else {
                onFailure.accept(thrown instanceof CompletionException ? thrown.getCause() : thrown);
            }
        }));
    }

    /** Callable from any thread. */
    private void post(Runnable operation) {
        core.post(() -> {
            if (!closed) {
                begin();
                operation.run();
                settle();
            }
        });
    }

    /** Returns whether the partition was created after the group subscribed. */
    boolean isAdded() {
        int partition = core.moves().clientId(id).partition();
        return image().topic(id.topicId())
                .filter(topic -> partition >= QueueSubscriptions.firstAdded(image(), id.group(), topic))
                .isPresent();
    }

    long startTimestampMs() {
        return core.startTimestampMs(id);
    }

    void onForwardScan() {
        backlogWatched = false;
        core.wideTopics().onForwardScan(id);
    }

    int queuesInShard() {
        return core.state().keys().size();
    }

    QueueIo io() {
        if (io == null) {
            io = core.openIo(id, () -> post(intake::onNewRecords));
        }
        return io;
    }

    Unfinished unfinished() {
        if (unfinished == null) {
            unfinished = new Unfinished(this);
        }
        return unfinished;
    }

    /** Makes the current operation write the changes. */
    void requireWrite() {
        mustWrite = true;
    }

    /** Completes once the changes of the current operation are committed. */
    CompletableFuture<?> committed() {
        return core.committed();
    }

    /** Logs an event, and shows it in the status for an hour. */
    void report(String problem) {
        reported = problem;
        reportedUntilMs = nowMs() + REPORT_MS;
        warn(problem);
    }

    /** Returns false if the rate limit suppressed the warning. */
    boolean warn(String problem) {
        boolean may = core.mayWarn();
        if (may) {
            io().warn(problem);
        }
        return may;
    }

    void count(QueueEvents.Kind kind, long records) {
        if (records > 0) {
            core.events().count(kind, records);
        }
    }

    /** A group that reads its own dead-letter topic must not feed it. */
    boolean writesDeadLetters() {
        return settings.deadLetters().enabled()
                && !settings.deadLetters().topic().equals(topicName);
    }

    boolean copiesFailedRecords() {
        return writesDeadLetters() && settings.deadLetters().copiesRecords();
    }

    /** Returns the lowest offset that is unfinished, or that only a redrive can deliver. */
    long firstNeededOffset() {
        if (unfinished == null) {
            return intake.cursor();
        }
        return unfinished.firstOffsets().reduce(firstKeptOffset(unfinished.history), Math::min);
    }

    /** Returns the lowest offset that is kept for a redrive, or the cursor. Older releases did not mark uncopied records. */
    long firstKeptOffset(DeadLetterHistory history) {
        return Math.min(intake.cursor(), history.firstOffset(!copiesFailedRecords() || history.isRedriving()));
    }

    boolean isFinishedThrough(long offset) {
        return offset < intake.cursor() && unfinished().firstOffsets().noneMatch(first -> first <= offset);
    }

    long heapBytes() {
        return idleBytes
                + (losses == null ? 0 : Losses.HEAP_BYTES)
                + intake.heapBytes()
                + (unfinished == null ? 0 : unfinished.heapBytes());
    }

    boolean isStarted() {
        return intake.isStarted();
    }

    boolean isStored() {
        return writtenCursor >= 0;
    }

    boolean isView() {
        return view;
    }

    /** Returns the stored id; see {@link QueueMoves}. */
    QueueId id() {
        return id;
    }

    QueueSettings settings() {
        return settings;
    }

    QueueMemory memory() {
        return memory;
    }

    ClusterImage image() {
        return core.image();
    }

    long nowMs() {
        return core.nowMs();
    }
}
