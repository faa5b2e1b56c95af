package io.braid.broker.queue.core;

import io.braid.broker.config.QueueDefaults;
import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.coordinator.CoordinatorCore;
import io.braid.broker.coordinator.CoordinatorDecision;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.CoordinatorState;
import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.queue.store.ReplayedRows;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueEvents;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueSubscriptions;
import io.braid.broker.share.QueueWaiter;
import io.braid.broker.share.TopicWaiter;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.retention.RetentionHolds;
import io.braid.protocol.limit.LogLimiter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The queues of one shard. Unlike the other coordinators, it changes its state first and writes the changed rows only when
 * a response depends on them, so an unordered delivery costs no write. The public operations must run within a {@link QueueRequest}. Owned by the shard thread.
 *
 * <p>Before a delivery, an ordered queue commits an empty record, which a deposed leader cannot do. Any queue does so
 * after a load.
 */
public final class QueueCore implements CoordinatorCore<QueueRecord, QueueRequest<?>> {
    /** The memory that one queue may use, in percent of the coordinators' budget. */
    public static final int QUEUE_PERCENT = 25;

    /** The same limit for all queues of a node. The rest remains for other groups and for transactions. */
    public static final int NODE_PERCENT = 60;

    /** The same limit for a queue's history of dead letters. */
    public static final int HISTORY_PERCENT = 6;

    private static final long WARN_INTERVAL_MS = 10_000;

    /**
     * The surroundings of a core.
     *
     * @param inbox runs a task within a later request, from any thread; it may drop the task only after the core is unloaded
     * @param budget shared by all shards of the node
     */
    public record Environment(
            int shardId,
            Suspensions suspensions,
            BiFunction<ClusterImage, String, QueueSettings> settings,
            QueueIo.Factory io,
            TopicIo topics,
            Executor inbox,
            QueueEvents events,
            QueueBudget budget) {}

    private final Environment environment;
    private final MemoryAccount account;
    private final QueueTable queues;
    private final QueueMoves moves;
    private final WideTopics wideTopics;
    private final Map<QueueId, ReplayedRows> replayed = new LinkedHashMap<>();
    private final DeadlineHeap deadlines = new DeadlineHeap();
    private final ScanSlots scans = new ScanSlots();
    private long nextName;
    private final LogLimiter warnings = new LogLimiter(WARN_INTERVAL_MS);

    // The inputs and outputs of the current step.
    private ClusterImage image;
    private long nowMs;
    private final List<QueueRecord> records = new ArrayList<>();
    private final List<DeferredResponse<?>> responses = new ArrayList<>();

    public QueueCore(Environment environment, MemoryAccount account) {
        this.environment = environment;
        this.account = account;
        queues = new QueueTable(account);
        wideTopics = new WideTopics(this, queues);
        moves = new QueueMoves(this, queues, environment.shardId(), environment.suspensions());
    }

    // ---- operations, with the partition numbers that clients use

    public QueueMoves moves() {
        return moves;
    }

    /** Locks records for a member. Returns one result per waiter. */
    public List<Acquisition> acquire(QueueDelivery.Demand demand, List<? extends QueueWaiter> waiters) {
        Allowance allowance = new Allowance(demand);
        List<Acquisition> results = new ArrayList<>(waiters.size());
        for (QueueWaiter waiter : waiters) {
            QueueId id = moves.storedId(waiter.queue());
            if (id == null) {
                results.add(Acquisition.failed(moves.unavailable(waiter.queue()), ""));
                continue;
            }
            if (queues.find(id) == null && awaitsSubscription(id)) {
                results.add(Acquisition.failed(QueueMoves.SWITCHING, "")); // the fetch waits, and tries again
                continue;
            }
            if (queues.find(id) == null && wideTopics.covers(id)) {
                results.add(wideTopics.acquire(waiter, allowance));
                continue;
            }
            Errors error = queues.find(id) == null
                    ? admit(id, demand.principal(), QueueBudget.Owner.of(demand.principal()), 0)
                    : Errors.NONE;
            if (error != Errors.NONE) {
                results.add(Acquisition.failed(error, error == Errors.UNKNOWN_TOPIC_ID ? "" : MemoryAccount.EXHAUSTED));
            } else if (allowance.isSpent()) {
                results.add(Acquisition.SKIPPED);
            } else {
                ShareQueue queue = Objects.requireNonNullElseGet(queues.find(id), () -> create(newName(), id));
                results.add(queue.begin().acquire(waiter, allowance));
                queue.settle();
            }
        }
        return results;
    }

    private boolean awaitsSubscription(QueueId id) {
        return wideTopics.find(id.group(), id.topicId()) == null
                && image.topic(id.topicId())
                        .filter(topic -> !QueueSubscriptions.determinesStart(image, id.group(), topic.name()))
                        .isPresent();
    }

    public Errors acknowledge(QueueId id, String member, List<Acknowledgement> acknowledgements) {
        QueueId stored = moves.storedId(id);
        if (stored == null) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        ShareQueue queue = queues.find(stored);
        if (queue == null) {
            return Errors.INVALID_RECORD_STATE;
        }
        Errors error = queue.begin().acknowledge(member, acknowledgements);
        queue.settle();
        return error;
    }

    /** Unlocks acquired records that no longer exist or that were not sent. */
    public void correct(QueueId id, String member, List<Acknowledgement> corrections) {
        ifPresent(id, queue -> queue.onLost(queue.correct(member, corrections)));
    }

    public void leave(String member, QueueWaiter waiter, boolean release) {
        ifPresent(waiter.queue(), queue -> queue.leave(member, waiter, release));
    }

    public void leaveTopics(String group, TopicWaiter waiter) {
        wideTopics.of(group, Set.of()).forEach(topic -> topic.leave(waiter));
    }

    public List<String> groups() {
        return Stream.concat(queues.groups().stream(), wideTopics.groups().stream())
                .distinct()
                .toList();
    }

    /** Returns a group's partitions that have a start offset but no queue in memory. */
    public UnloadedQueues unloaded(String group) {
        return new UnloadedQueues(this, image, queues, environment.shardId(), group);
    }

    public List<QueueSummary> describe(String group, Set<Uuid> topics) {
        return queues.of(group, topics).stream()
                .filter(queue -> queue.isStarted() && moves.isHome(queue.id()))
                .map(ShareQueue::summary)
                .toList();
    }

    /** Replaces a queue with one that starts at an offset of at least 0. */
    public Errors reset(QueueId clientId, long startOffset) {
        QueueId id = moves.storedId(clientId);
        if (id == null) {
            return QueueMoves.SWITCHING;
        }
        ShareQueue old = queues.find(id);
        Errors error = old == null || image.topic(id.topicId()).isEmpty()
                ? admit(id, "", QueueBudget.Owner.UNKNOWN, 0)
                : Errors.NONE;
        if (error == Errors.NONE) {
            if (old != null) {
                forget(old);
            }
            ShareQueue queue = create(newName(), id).begin();
            queue.startAt(startOffset);
            queue.settle();
        }
        return error;
    }

    /** Deletes a group's queues, and returns their topics. */
    public Set<Uuid> delete(String group, Set<Uuid> topics) {
        List<ShareQueue> deleted = queues.of(group, topics);
        deleted.forEach(this::delete);
        List<WideTopic> wide = wideTopics.of(group, topics);
        wide.forEach(wideTopics::delete);
        return Stream.concat(deleted.stream().map(ShareQueue::id), wide.stream().map(WideTopic::id))
                .map(QueueId::topicId)
                .collect(Collectors.toSet());
    }

    void delete(ShareQueue queue) {
        if (queue.isStored()) {
            write(QueueRecord.deletion(queue.id()));
        }
        forget(queue);
    }

    public long redrive(String group, Set<Uuid> topics) {
        long redriven = 0;
        for (ShareQueue queue : queues.of(group, topics)) {
            if (moves.isActive(queue.id())) {
                redriven += queue.begin().redrive();
                queue.settle();
            }
        }
        return redriven;
    }

    /** Deletes the queues of deleted topics, starts those that have moved here, and applies changed settings to queues whose fetches are waiting. Visits all queues. */
    public void followMetadata() {
        wideTopics.followMetadata();
        for (ShareQueue queue : queues.all()) {
            if (image.topic(queue.id().topicId()).isEmpty()) {
                delete(queue);
            } else if (moves.isActive(queue.id())) {
                queue.onMetadataChanged();
            }
        }
    }

    /** Returns the records that are unfinished or kept for a redrive, given each group's {@link QueueSubscriptions#grownTopics}. Visits all queues. */
    public RetentionHolds holds(Map<String, List<TopicImage>> grownTopics) {
        QueueHolds holds = new QueueHolds(image);
        grownTopics.forEach((group, topics) -> topics.stream()
                .filter(topic -> topic.shardIds().contains(environment.shardId()))
                .forEach(topic -> addUnread(holds, group, topic)));
        wideTopics.all().forEach(topic -> topic.addTo(holds));
        queues.all().stream()
                .filter(ShareQueue::isStarted)
                .forEach(queue -> holds.put(queue.id(), queue.firstNeededOffset()));
        return holds;
    }

    private void addUnread(QueueHolds holds, String group, TopicImage topic) {
        int first = QueueSubscriptions.firstAdded(image, group, topic);
        if (!topic.isView()) {
            holds.addUnread(group, topic, first);
            return;
        }
        IntStream.range(first, topic.partitionCount())
                .mapToObj(partition -> new QueueId(group, topic.id(), partition))
                .filter(id -> topic.shardOf(id.partition()) == environment.shardId())
                .filter(id -> queues.find(id) == null || !queues.find(id).isStarted())
                .forEach(id -> holds.put(id, 0));
    }

    /** Returns the stored ids of the queues that need a {@link RetentionCheck}. */
    public List<QueueId> mayLoseRecords() {
        return queues.all().stream()
                .filter(ShareQueue::mayLoseRecords)
                .map(ShareQueue::id)
                .toList();
    }

    /** Returns the stored ids of the queues that a redrive would affect. */
    public List<QueueId> withDeadLetters(String group, Set<Uuid> topics) {
        return queues.of(group, topics).stream()
                .filter(ShareQueue::hasDeadLetters)
                .map(ShareQueue::id)
                .toList();
    }

    public List<RetentionCheck> retentionChecks(List<QueueId> storedIds, long round, boolean redrive) {
        return storedIds.stream()
                .map(queues::find)
                .filter(queue -> queue != null && queue.isStarted() && moves.isActive(queue.id()))
                .map(queue -> queue.retentionCheck(round, redrive))
                .toList();
    }

    public void onChecked(RetentionCheck check, RetentionCheck.Result result, boolean redrive) {
        ifPresent(check.id(), queue -> {
            if (queue.equals(check.queue())) {
                queue.onChecked(check, result, redrive);
            }
        });
    }

    private void ifPresent(QueueId id, Consumer<ShareQueue> operation) {
        QueueId stored = moves.storedId(id);
        ShareQueue queue = stored == null ? null : queues.find(stored);
        if (queue != null) {
            operation.accept(queue.begin());
            queue.settle();
        }
    }

    Errors admit(QueueId id, String principal, QueueBudget.Owner owner, long rowBytes) {
        Optional<TopicImage> topic = image.topic(id.topicId());
        if (topic.isEmpty()) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        return budget().fits(owner, rowBytes, 100)
                        && account.admits(
                                id.group(),
                                principal,
                                ShareQueue.idleBytes(id, topic.get()) + rowBytes,
                                CoordinatorMemory.Growth.NEW,
                                nowMs)
                ? Errors.NONE
                : Errors.POLICY_VIOLATION;
    }

    String newName() {
        return Long.toString(nextName++);
    }

    /** Creates a queue from stored rows, unless its topic is deleted. */
    void load(String name, QueueId id, ReplayedRows rows) {
        if (image.topic(id.topicId()).isPresent()) {
            ShareQueue queue = create(name, id).begin();
            queue.restore(rows);
            if (moves.isActive(id)) {
                queue.settle();
            }
        }
    }

    ShareQueue create(String name, QueueId id) {
        ShareQueue queue =
                new ShareQueue(this, name, id, image.topic(id.topicId()).orElseThrow());
        queues.add(queue);
        return queue;
    }

    // ---- the coordinator runtime

    @Override
    public void apply(QueueRecord record) {
        queues.onLogged(record);
        if (record.id().partition() == WideTopic.PARTITION) {
            wideTopics.apply(record);
            return;
        }
        ReplayedRows rows = replayed.computeIfAbsent(record.id(), any -> new ReplayedRows());
        long before = rows.heapBytes();
        rows.apply(record);
        account.add(record.id().group(), rows.heapBytes() - before);
        if (record.isDeletion()) {
            replayed.remove(record.id());
        }
    }

    /** Omits the queues of deleted topics; the next snapshot removes their rows. */
    @Override
    public void onLoaded(ClusterImage current, long timeMs) {
        image = current;
        nowMs = timeMs;
        wideTopics.followMetadata();
        for (QueueId id : List.copyOf(replayed.keySet())) {
            ReplayedRows rows = replayed.remove(id);
            account.add(id.group(), -rows.heapBytes());
            load(newName(), id, rows);
        }
    }

    @Override
    public List<DeferredResponse<?>> onUnload(Errors error) {
        queues.all().forEach(ShareQueue::close);
        wideTopics.all().forEach(WideTopic::close);
        return List.of();
    }

    @Override
    public CoordinatorDecision<QueueRecord, QueueRequest<?>> decide(
            QueueRequest<?> request, ClusterImage current, long timeMs) {
        image = current;
        nowMs = timeMs;
        responses.add(request.runOn(this));
        return decision();
    }

    @Override
    public CoordinatorDecision<QueueRecord, QueueRequest<?>> tick(ClusterImage current, long timeMs) {
        image = current;
        nowMs = timeMs;
        deadlines.due(nowMs).forEach(name -> queues.named(name).onDeadline());
        return decision();
    }

    private CoordinatorDecision<QueueRecord, QueueRequest<?>> decision() {
        scans.grant();
        CoordinatorDecision<QueueRecord, QueueRequest<?>> decision =
                new CoordinatorDecision<>(records, responses, List.of());
        records.clear();
        responses.clear();
        return decision;
    }

    /** The outputs of {@link #onLoaded} wait for the first step. */
    @Override
    public long nextDeadlineMs() {
        return records.isEmpty() && responses.isEmpty() ? deadlines.nextMs() : nowMs;
    }

    @Override
    public CoordinatorState<QueueRecord> state() {
        return queues;
    }

    // ---- services for the queues

    void write(QueueRecord record) {
        records.add(record);
        queues.onLogged(record);
    }

    CompletableFuture<?> committed() {
        CompletableFuture<Errors> committed = new CompletableFuture<>();
        responses.add(DeferredResponse.of(Reply.completing(committed), Errors.NONE));
        return committed;
    }

    /** Removes a queue from memory. */
    void forget(ShareQueue queue) {
        queues.remove(queue);
        deadlines.cancel(queue.name);
        scans.remove(queue);
        queue.close();
    }

    void forget(WideTopic topic) {
        queues.remove(topic);
        deadlines.cancel(topic.name);
        topic.close();
    }

    void schedule(String name, long deadlineMs) {
        deadlines.schedule(name, Math.max(nowMs, deadlineMs));
    }

    QueueBudget budget() {
        return environment.budget();
    }

    void charge(String group, QueueBudget.Owner owner, long moreBytes) {
        account.add(group, moreBytes);
        budget().charge(owner, moreBytes);
    }

    WideTopics wideTopics() {
        return wideTopics;
    }

    TopicIo topicIo() {
        return environment.topics();
    }

    boolean mayWarn() {
        return warnings.tryAcquire(nowMs);
    }

    void post(Runnable task) {
        environment.inbox().execute(task);
    }

    QueueIo openIo(QueueId id, Runnable onNewRecords) {
        return environment.io().open(moves.clientId(id), onNewRecords);
    }

    QueueSettings settings(String group) {
        return environment.settings().apply(image, group);
    }

    /** See {@link QueueSettings#startTimestampMs}. */
    long startTimestampMs(QueueId id) {
        return image.topic(id.topicId())
                        .filter(topic -> QueueDefaults.startsAfterFailover(image, id.group(), topic))
                        .isPresent()
                ? QueueSettings.EARLIEST
                : settings(id.group()).startTimestampMs(nowMs);
    }

    QueueEvents events() {
        return environment.events();
    }

    MemoryAccount account() {
        return account;
    }

    ScanSlots scans() {
        return scans;
    }

    ClusterImage image() {
        return image;
    }

    long nowMs() {
        return nowMs;
    }
}
