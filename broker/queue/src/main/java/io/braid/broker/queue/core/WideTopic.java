package io.braid.broker.queue.core;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.queue.core.QueueBudget.Owner;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.queue.store.Row;
import io.braid.broker.share.PartitionBits;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueSubscriptions;
import io.braid.broker.share.QueueWaiter;
import io.braid.broker.share.TopicWaiter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.collections.Long2LongHashMap;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;

/**
 * One group's state for the idle partitions that a wide topic has in one shard. The first survey stores the start of each partition that has records, so
 * all others start at offset 0 and need no state. A partition has a {@link ShareQueue} only while it has work, and a packed cursor afterward.
 *
 * <p>A fetch finds a partition idle only if it has no queue, and is either not unread or deferred. Leaving that state wakes all
 * waiters. Owned by the shard thread.
 */
final class WideTopic implements QueueTable.Entry, TopicIo.Listener {
    /** The partition number in the key of this state's records. */
    static final int PARTITION = -1;

    static final long UNKNOWN = -1;

    private static final Row STARTED = new Row(Row.Table.POSITION, -1, 1);
    /** The key of the row with {@link #startLsn}. */
    private static final long START_LSN_KEY = -3;

    private static final int EMPTY_BYTES = 1400;
    private static final int WAITER_BYTES = 56;
    /** The size of a cursor just after the table has grown. */
    private static final int MAX_CURSOR_BYTES = 50;

    private static final int ROWS_PER_RECORD = 512;
    private static final long RETRY_MS = 1000;
    private static final long RESUME_MS = 50;
    private static final int MAX_RESUMED = 256;
    private static final int SPARE_PERCENT = 30;

    /** The key among deadlines and in snapshots. */
    final String name;

    private final QueueCore core;
    private final QueueTable queues;
    private final QueueId id;
    private final Long2LongHashMap cursors = new Long2LongHashMap(UNKNOWN);
    private final Set<TopicWaiter> waiters = new LinkedHashSet<>(2);
    /** The partitions that may have records beyond their last forward scan. */
    private final PartitionBits unread = new PartitionBits();
    /** The unread partitions that wait for the memory of a queue. */
    private final PartitionBits deferred = new PartitionBits();

    private Owner owner = Owner.UNKNOWN;
    private String principal = "";
    private boolean started;
    private long chargedBytes;

    /** The position of {@code latest}, from the first fetch until a survey has translated it into cursors. */
    private long startLsn = UNKNOWN;
    /** Null unless the topic is being watched. */
    private Runnable endWatch;

    private boolean surveyed;
    private boolean readCommitted;
    /** The response to fetches until {@link #retryAtMs}. */
    private Acquisition failure = Acquisition.READING;

    private long retryAtMs;

    WideTopic(QueueCore core, QueueTable queues, QueueId id) {
        this.core = core;
        this.queues = queues;
        this.id = id;
        name = core.newName();
    }

    QueueId id() {
        return id;
    }

    /** Returns the cursor of a partition without a queue, or {@link #UNKNOWN}. */
    long cursor(int partition) {
        return Math.max(cursors.get(partition), started ? 0 : UNKNOWN);
    }

    /** Adds the positions of the partitions without a queue. Until the start is translated, any record may follow it. */
    void addTo(QueueHolds holds) {
        holds.addPacked(id.group(), id.topicId(), this::cursorForRetention);
        if (startLsn != UNKNOWN) {
            core.image().topic(id.topicId()).ifPresent(topic -> holds.addUnread(id.group(), topic, 0));
        }
    }

    /** Runs on a background thread, and excludes {@link #apply}. */
    private synchronized long cursorForRetention(int partition) {
        return cursor(partition);
    }

    /** Returns a message for the operator, or "". */
    String problem(int partition) {
        return deferred.contains(partition) ? QueueMemory.EXHAUSTED : "";
    }

    // ---- fetches

    Acquisition acquire(QueueWaiter waiter, Allowance allowance) {
        principal = allowance.demand.principal();
        if (!surveyed) {
            return core.nowMs() < retryAtMs ? failure : watch();
        }
        int partition = waiter.queue().partition();
        if (unread.contains(partition)) {
            if (allowance.isSpent()) {
                return Acquisition.SKIPPED;
            }
            if (hasMemoryForQueue()) {
                ShareQueue queue = unpack(partition);
                Acquisition result = queue.acquire(waiter, allowance);
                queue.settle();
                return result;
            }
            deferred.add(partition);
            core.schedule(name, core.nowMs() + RESUME_MS);
        }
        waiters.add(waiter.topicWaiter());
        charge();
        return Acquisition.IDLE;
    }

    /** Leaves the last part of the owner's capacity to the existing queues, which must grow to finish their records. */
    private boolean hasMemoryForQueue() {
        return core.budget().fits(owner, 0, QueueMemory.LARGE_QUEUES_PERCENT)
                && core.admit(id, principal, owner, 0) == Errors.NONE;
    }

    private ShareQueue unpack(int partition) {
        ShareQueue queue = core.create(core.newName(), queueId(partition)).begin();
        queue.memory().setOwner(owner);
        queue.resumeAt(cursor(partition));
        return queue;
    }

    /** Unpacks partitions with a backlog while there is memory to spare, because retention checks visit only queues. */
    void watchBacklogs(TopicIo.Survey survey) {
        int unpacked = 0;
        for (int i = 0;
                i < survey.size()
                        && unpacked < MAX_RESUMED
                        && core.budget().fits(owner, 0, SPARE_PERCENT)
                        && !core.account().isNodeNearlyFull();
                i++) {
            int partition = survey.partition(i);
            if (cursor(partition) != UNKNOWN
                    && cursor(partition) < survey.endOffset(i)
                    && queues.find(queueId(partition)) == null
                    && core.moves().isActive(queueId(partition))) {
                ShareQueue queue = unpack(partition);
                queue.watchBacklog();
                queue.settle();
                wake(partition);
                unpacked++;
            }
        }
    }

    private boolean hasStartedQueue(int partition) {
        ShareQueue queue = queues.find(queueId(partition));
        return queue != null && queue.isStarted();
    }

    private QueueId queueId(int partition) {
        return new QueueId(id.group(), id.topicId(), partition);
    }

    void pack(int partition, long cursor, boolean hasUnread) {
        if (cursor != cursor(partition)) {
            store(List.of(new Row(Row.Table.POSITION, partition, cursor)));
        }
        if (hasUnread && endWatch != null) {
            unread.add(partition);
            wake(partition);
        }
        charge();
    }

    void onForwardScan(int partition) {
        if (unread.remove(partition)) {
            charge();
        }
    }

    void leave(TopicWaiter waiter) {
        waiters.remove(waiter);
        charge();
    }

    /** Returns the state of a moving partition, and makes the waiters follow it. */
    Optional<QueueRecord> export(QueueId queue) {
        wake(queue.partition());
        long cursor = cursor(queue.partition());
        return cursor == UNKNOWN
                ? Optional.empty()
                : Optional.of(new QueueRecord(
                        queue, true, List.of(new Row(Row.Table.POSITION, 0, cursor, 0, 0), owner.toRow())));
    }

    /** Offers deferred partitions again once there is memory. */
    @Override
    public void onDeadline() {
        if (waiters.isEmpty()) {
            deferred.clear();
        }
        int resumed = !deferred.isEmpty() && hasMemoryForQueue() ? MAX_RESUMED : 0;
        for (int i = 0; i < resumed && !deferred.isEmpty(); i++) {
            wake(deferred.take());
        }
        if (!deferred.isEmpty()) {
            core.schedule(name, core.nowMs() + RESUME_MS);
        }
        charge();
    }

    private void wake(int partition) {
        waiters.forEach(waiter -> waiter.wake(id.topicId(), partition));
    }

    // ---- the watch

    private Acquisition watch() {
        if (owner.equals(Owner.UNKNOWN)) {
            store(List.of(Owner.of(principal).toRow()));
        }
        if (endWatch == null) {
            readCommitted = core.settings(id.group()).readCommitted();
            endWatch = core.topicIo()
                    .watch(id.topicId(), started ? QueueSettings.EARLIEST : core.startTimestampMs(id), startLsn, this);
        }
        charge();
        return Acquisition.READING;
    }

    @Override
    public void onStart(long lsn) {
        store(List.of(new Row(Row.Table.POSITION, START_LSN_KEY, lsn)));
    }

    /** Returns whether the start is still an LSN, and in that case ensures that a survey translates it. */
    boolean continueStart() {
        if (startLsn != UNKNOWN && core.nowMs() >= retryAtMs) {
            watch();
        }
        return startLsn != UNKNOWN;
    }

    @Override
    public void onSurvey(TopicIo.Survey survey) {
        Errors error = started ? Errors.NONE : start(survey);
        if (error != Errors.NONE) {
            fail(Acquisition.failed(error, error == Errors.POLICY_VIOLATION ? MemoryAccount.EXHAUSTED : ""));
            return;
        }
        for (int i = 0; i < survey.size(); i++) {
            if (survey.endOffset(i) > cursor(survey.partition(i))) {
                unread.add(survey.partition(i));
            }
        }
        surveyed = true;
        charge();
    }

    /** Stores the start offsets. The marker comes last, so a new leader completes an interrupted start. */
    private Errors start(TopicIo.Survey survey) {
        int firstAdded = core.image()
                .topic(id.topicId())
                .map(topic -> QueueSubscriptions.firstAdded(core.image(), id.group(), topic))
                .orElse(0);
        int[] skipping = IntStream.range(0, survey.size())
                .filter(i -> survey.startOffset(i) > 0
                        && survey.partition(i) < firstAdded
                        && cursor(survey.partition(i)) == UNKNOWN
                        && !hasStartedQueue(survey.partition(i)))
                .toArray();
        Errors error = skipping.length == 0
                ? Errors.NONE
                : core.admit(id, principal, owner, (long) MAX_CURSOR_BYTES * skipping.length);
        if (error == Errors.NONE) {
            store(Arrays.stream(skipping)
                    .mapToObj(i -> new Row(Row.Table.POSITION, survey.partition(i), survey.startOffset(i)))
                    .toList());
            store(List.of(STARTED));
        }
        return error;
    }

    @Override
    public void onRecords(int partition) {
        if (unread.add(partition)) {
            charge();
            if (queues.find(queueId(partition)) == null) {
                wake(partition);
            }
        }
    }

    @Override
    public void onFailure(Throwable reason) {
        if (reason instanceof NotLeaderOrFollowerException) {
            unwatch();
        } else {
            fail(Acquisition.failed(
                    Errors.KAFKA_STORAGE_ERROR, "The queue cannot read its log: " + reason.getMessage()));
        }
    }

    private void fail(Acquisition response) {
        failure = response;
        retryAtMs = core.nowMs() + RETRY_MS;
        unwatch();
    }

    /** No commit announces the records that a new isolation level reveals. */
    void onMetadataChanged() {
        if (readCommitted != core.settings(id.group()).readCommitted()) {
            unwatch();
        }
        charge();
    }

    private void unwatch() {
        if (endWatch != null) {
            endWatch.run();
            endWatch = null;
        }
        surveyed = false;
        unread.clear();
        deferred.clear();
        waiters.forEach(waiter -> waiter.wakeAll(id.topicId()));
        waiters.clear();
    }

    void close() {
        unwatch();
        chargeFor(0);
    }

    // ---- stored state

    void replay(List<Row> rows) {
        rows.forEach(this::apply);
        charge();
    }

    private void store(List<Row> rows) {
        rows.forEach(this::apply);
        emit(rows, core::write);
    }

    private synchronized void apply(Row row) {
        if (row.key() == Owner.ROW_KEY) {
            chargeFor(0);
            owner = new Owner(row.field(0));
        } else if (row.key() == START_LSN_KEY) {
            startLsn = started ? UNKNOWN : row.field(0);
        } else if (row.key() != STARTED.key()) {
            cursors.put(row.key(), row.field(0));
        } else if (!started) {
            started = true;
            startLsn = UNKNOWN;
            cursors.values().removeIf(cursor -> cursor == 0);
            cursors.compact();
        }
    }

    @Override
    public void snapshot(Consumer<QueueRecord> records) {
        List<Row> rows = new ArrayList<>(List.of(owner.toRow()));
        cursors.forEachLong((partition, cursor) -> rows.add(new Row(Row.Table.POSITION, partition, cursor)));
        if (started) {
            rows.add(STARTED);
        } else if (startLsn != UNKNOWN) {
            rows.add(new Row(Row.Table.POSITION, START_LSN_KEY, startLsn));
        }
        emit(rows, records);
    }

    private void emit(List<Row> rows, Consumer<QueueRecord> records) {
        for (int from = 0; from < rows.size(); from += ROWS_PER_RECORD) {
            records.accept(
                    new QueueRecord(id, false, rows.subList(from, Math.min(rows.size(), from + ROWS_PER_RECORD))));
        }
    }

    /** Until the first survey ends, the watch has a second set of the unread partitions. */
    private void charge() {
        chargeFor(EMPTY_BYTES
                + CoordinatorFootprint.of(id.group())
                + 2L * Long.BYTES * cursors.capacity()
                + (long) WAITER_BYTES * waiters.size()
                + (started ? 1 : 2) * unread.heapBytes()
                + deferred.heapBytes());
    }

    private void chargeFor(long bytes) {
        core.charge(id.group(), owner, bytes - chargedBytes);
        chargedBytes = bytes;
    }
}
