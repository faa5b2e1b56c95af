package io.braid.broker.queue;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.coordinator.CoordinatorEvents;
import io.braid.broker.coordinator.CoordinatorLog;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.CoordinatorPartition;
import io.braid.broker.coordinator.CoordinatorPartitions;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.coordinator.ThreadTimer;
import io.braid.broker.coordinator.Workers;
import io.braid.broker.handler.Futures;
import io.braid.broker.move.CarriedState;
import io.braid.broker.queue.core.Acquisition;
import io.braid.broker.queue.core.QueueBudget;
import io.braid.broker.queue.core.QueueCore;
import io.braid.broker.queue.core.QueueMoves;
import io.braid.broker.queue.core.QueueRequest;
import io.braid.broker.queue.core.QueueSummary;
import io.braid.broker.queue.core.StuckLanes;
import io.braid.broker.queue.core.Suspensions;
import io.braid.broker.queue.core.TopicIo;
import io.braid.broker.queue.core.UnloadedQueues;
import io.braid.broker.queue.read.BatchWindows;
import io.braid.broker.queue.read.LogScanner;
import io.braid.broker.queue.read.QueueRetention;
import io.braid.broker.queue.read.StatusReader;
import io.braid.broker.queue.store.CarriedQueues;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.queue.store.QueueRecordFormat;
import io.braid.broker.shard.Shards;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.DeadLetterTopics;
import io.braid.broker.share.LedQueues;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueDelivery.Availability;
import io.braid.broker.share.QueueDelivery.Delivery;
import io.braid.broker.share.QueueEvents;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueStateTopic;
import io.braid.broker.share.QueueStatus;
import io.braid.broker.share.QueueSubscriptions;
import io.braid.broker.share.QueueWaiter;
import io.braid.broker.share.TopicWaiter;
import io.braid.broker.view.TopicNames;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.image.placement.Location;
import io.braid.log.retention.RetentionHolds;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Runs a {@link QueueCore} in each shard that this broker leads. Only one thread at a time may apply images; all other methods are thread-safe. */
public final class QueueService implements QueueDelivery, LedQueues, CarriedState, AutoCloseable {
    private static final long RETRY_MS = 20;

    private static final long FOLLOW_METADATA_MS = 1000;
    private static final long HOLDS_TIMEOUT_MS = 5000;
    private static final int MAX_SENDS_PER_SHARD = 2;
    private static final int MAX_STATUS_READS = 2;

    /** The scans, of about 1 MiB each, that one request may run in a shard to count the waiting records of stuck keys. */
    private static final int MAX_STUCK_KEY_SCANS = 32;

    private static final int MAX_SURVEYS = 2;

    /**
     * The parts of a node that queues use.
     *
     * @param logs returns the log of a partition of the state topic
     * @param readers threads that may block on disk I/O
     * @param timer closed together with the service
     */
    public record Node(
            int nodeId,
            Supplier<ClusterImage> image,
            BiFunction<TopicImage, Integer, CoordinatorLog> logs,
            Shards shards,
            TopicNames topicNames,
            Executor readers,
            ThreadTimer timer,
            CoordinatorMemory memory,
            BiFunction<ClusterImage, String, QueueSettings> settings,
            Function<TopicImage, QueueRetention> retention,
            DeadLetterTopics deadLetterTopics,
            QueueEvents events,
            CoordinatorEvents loads) {
        long nowMs() {
            return shards.runtime().steadyMs();
        }

        QueueRetention retentionOf(Uuid topicId) {
            return image.get().topic(topicId).map(retention).orElse(QueueRetention.UNLIMITED);
        }
    }

    private final Node node;
    private final QueueReads reads;
    private final QueueRetentionChecks retentionChecks;
    private final CoordinatorPartitions<QueueCore, QueueRecord, QueueRequest<?>> partitions;
    private final Suspensions suspensions = new Suspensions();
    private final QueueBudget budget;
    // Separate limits keep descriptions from delaying the start of a queue.
    private final TopicSurveys watchSurveys;
    private final TopicSurveys statusSurveys;
    private final AtomicBoolean metadataChanged = new AtomicBoolean();
    /** Null until the topic exists. */
    private volatile TopicImage stateTopic;

    public QueueService(Node node) {
        this.node = node;
        statusSurveys = new TopicSurveys(node, MAX_SURVEYS);
        watchSurveys = new TopicSurveys(node, MAX_SURVEYS);
        budget = new QueueBudget(node.memory().budgetBytes());
        reads = new QueueReads(node.shards(), node.image(), node.topicNames(), node.readers(), new BatchWindows());
        partitions = new CoordinatorPartitions<>(
                QueueStateTopic.NAME, node.timer(), node.nodeId(), node.image(), this::createPartition);
        node.timer().every(FOLLOW_METADATA_MS, nowMs -> followMetadata());
        retentionChecks = new QueueRetentionChecks(node, reads, this::administer);
        node.timer().every(QueueRetentionChecks.INTERVAL_MS, nowMs -> retentionChecks.poll(this::ledShards));
    }

    private CoordinatorPartition<QueueCore, QueueRecord, QueueRequest<?>> createPartition(
            TopicImage topic, int partition) {
        int shardId = topic.shardOf(partition);
        ConcurrencyLimiter sends = new ConcurrencyLimiter(MAX_SENDS_PER_SHARD);
        Executor inbox = task -> post(shardId, core -> task.run());
        QueueCore.Environment environment = new QueueCore.Environment(
                shardId,
                suspensions,
                node.settings(),
                (id, onNewRecords) -> new ShardQueueIo(
                        node, reads, sends, shardId, id, new LogWatch(onNewRecords, node.timer(), topic.id())),
                TopicWatch.of(node.shards(), shardId, inbox, watchSurveys),
                inbox,
                node.events(),
                budget);
        return new CoordinatorPartition<>(
                QueueStateTopic.NAME,
                partition,
                node.logs().apply(topic, partition),
                node.memory(),
                account -> new QueueCore(environment, account),
                new QueueRecordFormat(),
                node.image(),
                Workers.of(node.readers()),
                node.loads());
    }

    /** Applies a metadata image that the shards have already applied. */
    public void apply(ClusterImage image) {
        stateTopic = image.topic(QueueStateTopic.NAME).orElse(null);
        partitions.apply(image);
        metadataChanged.set(true);
    }

    private void followMetadata() {
        if (metadataChanged.getAndSet(false)) {
            partitions.forEach(partition -> partition.submit(
                    new QueueRequest<>(withoutResult(QueueCore::followMetadata), Reply.of(done -> {}, error -> {}))));
        }
    }

    // ---- delivery

    @Override
    public CompletableFuture<List<Delivery>> fetch(int shardId, Demand demand, List<? extends QueueWaiter> waiters) {
        DeliveryRead read = new DeliveryRead(
                reads,
                group -> node.settings().apply(node.image().get(), group).readCommitted(),
                demand.maxBytes(),
                (id, corrections) -> post(shardId, core -> core.correct(id, demand.member(), corrections)));
        return call(shardId, core -> awaitSwitches(waiters, core.acquire(demand, waiters)))
                .exceptionally(thrown -> waiters.stream()
                        .map(waiter -> unavailable(waiter, Errors.forException(thrown)))
                        .toList())
                .thenCompose(acquisitions -> read.read(waiters, acquisitions));
    }

    private List<Acquisition> awaitSwitches(List<? extends QueueWaiter> waiters, List<Acquisition> results) {
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i).error() == QueueMoves.SWITCHING) {
                results.set(i, unavailable(waiters.get(i), QueueMoves.SWITCHING));
            }
        }
        return results;
    }

    /** A fetch waits while queues load or move, which is quicker than a client's metadata refresh. */
    private Acquisition unavailable(QueueWaiter waiter, Errors error) {
        if (error != Errors.COORDINATOR_LOAD_IN_PROGRESS && error != QueueMoves.SWITCHING) {
            return Acquisition.failed(Errors.NOT_LEADER_OR_FOLLOWER, "");
        }
        node.timer().after(RETRY_MS, waiter::wake);
        return new Acquisition(Errors.NONE, "", List.of(), Availability.READING);
    }

    @Override
    public CompletableFuture<Map<QueueId, Errors>> acknowledge(
            int shardId, String member, Map<QueueId, List<Acknowledgement>> acknowledgements) {
        return call(
                        shardId,
                        core -> each(
                                acknowledgements.keySet(),
                                id -> core.acknowledge(id, member, acknowledgements.get(id))))
                .exceptionally(thrown -> each(acknowledgements.keySet(), id -> Errors.NOT_LEADER_OR_FOLLOWER));
    }

    @Override
    public CompletableFuture<Void> leave(
            int shardId, String member, List<? extends QueueWaiter> waiters, boolean release) {
        return call(shardId, withoutResult(core -> waiters.forEach(waiter -> core.leave(member, waiter, release))))
                .handle((done, thrown) -> null);
    }

    @Override
    public void leaveTopics(int shardId, String group, TopicWaiter waiter) {
        post(shardId, core -> core.leaveTopics(group, waiter));
    }

    // ---- administration

    @Override
    public CompletableFuture<List<String>> groups(int shardId) {
        return administer(shardId, QueueCore::groups);
    }

    @Override
    public CompletableFuture<List<QueueStatus>> describe(int shardId, String group, Set<Uuid> topics, boolean details) {
        return statuses(shardId, group, topics, details, details ? MAX_STUCK_KEY_SCANS : 0);
    }

    @Override
    public CompletableFuture<List<QueueStatus>> summarize(int shardId, String group, boolean details) {
        return statuses(shardId, group, Set.of(), details, 0);
    }

    private CompletableFuture<List<QueueStatus>> statuses(
            int shardId, String group, Set<Uuid> topics, boolean details, int maxScans) {
        return administer(shardId, core -> core.unloaded(group).wideTopics(topics))
                .thenCompose(wide -> Futures.all(wide.stream()
                        .map(topicId ->
                                statusSurveys.survey(shardId, topicId).thenApply(survey -> Map.entry(topicId, survey)))
                        .toList()))
                .thenCompose(surveys -> administer(shardId, core -> list(core, group, topics, surveys)))
                .thenCompose(listing -> complete(listing, details, new AtomicInteger(maxScans)));
    }

    /** Lists all partitions in one step, so that none is missed while it is packed or unpacked. */
    private static UnloadedQueues.Listing list(
            QueueCore core, String group, Set<Uuid> topics, List<Map.Entry<Uuid, TopicIo.Survey>> surveys) {
        UnloadedQueues unloaded = core.unloaded(group);
        var listing = new UnloadedQueues.Listing(new ArrayList<>(core.describe(group, topics)), new ArrayList<>());
        listing.unread().addAll(unloaded.added(topics));
        unloaded.list(surveys, listing);
        surveys.forEach(survey -> unloaded.watchBacklogs(survey.getKey(), survey.getValue()));
        return listing;
    }

    private CompletableFuture<List<QueueStatus>> complete(
            UnloadedQueues.Listing listing, boolean details, AtomicInteger scansLeft) {
        ConcurrencyLimiter limit = new ConcurrencyLimiter(MAX_STATUS_READS);
        return Futures.all(listing.unread().stream()
                        .map(summary -> limit.submit(() -> status(summary, details)
                                .thenCompose(status -> countWaiting(summary, status, scansLeft))))
                        .toList())
                .thenApply(read -> Stream.concat(read.stream(), listing.complete().stream())
                        .toList());
    }

    /** Leaves the counts as lower bounds if the scans are used up, or if the log is unavailable. */
    private CompletableFuture<QueueStatus> countWaiting(
            QueueSummary summary, QueueStatus status, AtomicInteger scansLeft) {
        if (status.stuck().isEmpty() || scansLeft.getAndDecrement() <= 0) {
            return CompletableFuture.completedFuture(status);
        }
        StuckLanes lanes = summary.stuckLanes().orElseThrow();
        return reads.read(
                        new QueueReads.Request(status.id(), lanes.fromOffset(), lanes.readsCommitted(), false, null),
                        (log, mayBlock) -> lanes.count(
                                status,
                                scan -> new LogScanner(log, scan, topic -> -1).run(),
                                () -> scansLeft.getAndDecrement() > 0))
                .exceptionally(thrown -> status);
    }

    /** An unreadable log must not hide the status, which reports that problem. */
    private CompletableFuture<QueueStatus> status(QueueSummary summary, boolean details) {
        return reads.read(
                        QueueReads.Request.of(summary.status().id(), summary.oldestOffset(), !details),
                        (log, mayBlock) -> StatusReader.read(log, summary, details, node::retentionOf, node.nowMs()))
                .exceptionallyCompose(
                        thrown -> thrown instanceof IOException || thrown.getCause() instanceof IOException
                                ? CompletableFuture.completedFuture(summary.status())
                                : CompletableFuture.failedFuture(thrown));
    }

    @Override
    public CompletableFuture<Void> reset(int shardId, Map<QueueId, Long> startOffsets) {
        return administer(
                        shardId,
                        core -> each(startOffsets.keySet(), id -> core.reset(id, Math.max(0, startOffsets.get(id)))))
                .thenAccept(errors -> {
                    if (errors.containsValue(Errors.POLICY_VIOLATION)) {
                        throw Errors.POLICY_VIOLATION.exception(MemoryAccount.EXHAUSTED);
                    }
                    if (errors.containsValue(QueueMoves.SWITCHING)) {
                        throw QueueMoves.SWITCHING.exception();
                    }
                    if (errors.containsValue(Errors.UNKNOWN_TOPIC_ID)) {
                        throw Errors.NOT_LEADER_OR_FOLLOWER
                                .exception(); // this broker's metadata may be behind the caller's
                    }
                })
                .thenCompose(done -> retentionChecks.afterReset(shardId, startOffsets.keySet()));
    }

    @Override
    public CompletableFuture<Set<Uuid>> delete(int shardId, String group, Set<Uuid> topics) {
        return change(shardId, group, topics, core -> core.delete(group, topics));
    }

    @Override
    public CompletableFuture<Long> redrive(int shardId, String group, Set<Uuid> topics) {
        return retentionChecks
                .beforeRedrive(shardId, group, topics)
                .thenCompose(checked -> change(shardId, group, topics, core -> core.redrive(group, topics)));
    }

    private <T> CompletableFuture<T> change(
            int shardId, String group, Set<Uuid> topics, Function<QueueCore, T> operation) {
        return administer(
                        shardId,
                        core -> core.moves().isSwitching(group, topics)
                                ? Optional.<T>empty()
                                : Optional.of(operation.apply(core)))
                .thenApply(result -> result.orElseThrow(QueueMoves.SWITCHING::exception));
    }

    /**
     * Returns the records that the queues of some shards still need, by shard id. A shard whose queues are unavailable holds all
     * its records. The future never fails.
     */
    public CompletableFuture<IntFunction<RetentionHolds>> holds(IntPredicate shards) {
        ClusterImage image = node.image().get();
        if (image.topic(QueueStateTopic.NAME).isEmpty()) {
            return CompletableFuture.completedFuture(shardId -> RetentionHolds.NONE);
        }
        Map<String, List<TopicImage>> grown = new TreeMap<>();
        QueueSubscriptions.groups(image)
                .forEach(group -> grown.put(group, QueueSubscriptions.grownTopics(image, group)));
        grown.values().removeIf(List::isEmpty);
        RetentionHolds all = (topic, storedAs) -> 0;
        Map<Integer, CompletableFuture<RetentionHolds>> byShard = new TreeMap<>();
        ledShards().stream()
                .filter(shards::test)
                .forEach(shardId -> byShard.put(
                        shardId,
                        node.shards()
                                .runtime()
                                .completeOnTimeout(
                                        call(shardId, core -> core.holds(grown)).exceptionally(thrown -> all),
                                        all,
                                        HOLDS_TIMEOUT_MS)));
        return Futures.all(List.copyOf(byShard.values()))
                .thenApply(done -> shardId ->
                        byShard.containsKey(shardId) ? byShard.get(shardId).getNow(all) : all);
    }

    // ---- partition moves

    @Override
    public CompletableFuture<byte[]> suspend(Uuid topicId, Location source) {
        suspensions.add(CopyKey.at(topicId, source));
        return hasStatePartition(source.shardId())
                ? call(
                                source.shardId(),
                                core -> core.moves().awaitsStart(topicId)
                                        ? Optional.<byte[]>empty()
                                        : Optional.of(CarriedQueues.encode(
                                                core.moves().export(CopyKey.at(topicId, source)))))
                        .thenApply(state -> state.orElseThrow(Errors.COORDINATOR_LOAD_IN_PROGRESS::exception))
                : CompletableFuture.completedFuture(new byte[0]);
    }

    @Override
    public void resume(Uuid topicId, Location source) {
        suspensions.remove(CopyKey.at(topicId, source));
        metadataChanged.set(true);
    }

    @Override
    public CompletableFuture<Void> replace(Uuid topicId, Location copy, byte[] state) {
        if (state.length == 0 && !hasStatePartition(copy.shardId())) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.completedFuture(state)
                .thenApply(bytes -> CarriedQueues.decode(bytes, CopyKey.at(topicId, copy)))
                .thenCompose(queues ->
                        call(copy.shardId(), core -> core.moves().replace(CopyKey.at(topicId, copy), queues)))
                .thenAccept(error -> {
                    if (error.isFailure()) {
                        throw error.exception();
                    }
                });
    }

    private boolean hasStatePartition(int shardId) {
        return node.image()
                .get()
                .topic(QueueStateTopic.NAME)
                .filter(topic -> QueueStateTopic.partitionOf(topic, shardId) >= 0)
                .isPresent();
    }

    @Override
    public void close() {
        partitions.close();
    }

    // ---- access to the cores

    private <T> CompletableFuture<T> administer(int shardId, Function<QueueCore, T> operation) {
        return call(shardId, operation)
                .exceptionallyCompose(
                        thrown -> CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception()));
    }

    private <T> CompletableFuture<T> call(int shardId, Function<QueueCore, T> operation) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Reply<T> reply = Reply.completing(result);
        TopicImage topic = stateTopic;
        partitions
                .get(topic == null ? -1 : QueueStateTopic.partitionOf(topic, shardId))
                .ifPresentOrElse(
                        partition -> partition.submit(new QueueRequest<>(operation, reply)),
                        () -> reply.fail(
                                leads(shardId) ? Errors.COORDINATOR_LOAD_IN_PROGRESS : Errors.NOT_COORDINATOR));
        return result;
    }

    private List<Integer> ledShards() {
        TopicImage topic = stateTopic;
        return topic == null
                ? List.of()
                : topic.shardIds().stream().filter(this::leads).toList();
    }

    private boolean leads(int shardId) {
        return node.image()
                .get()
                .shard(shardId)
                .filter(shard -> shard.leader() == node.nodeId())
                .isPresent();
    }

    /** Runs a task at most once, and retries while the shard's inbox is full: a queue would wait forever for a lost result. */
    private void post(int shardId, Consumer<QueueCore> task) {
        AtomicBoolean ran = new AtomicBoolean();
        var unused = call(shardId, withoutResult(core -> {
                    ran.set(true);
                    task.accept(core);
                }))
                .whenComplete((done, thrown) -> {
                    if (!ran.get() && Errors.forException(thrown) == Errors.COORDINATOR_NOT_AVAILABLE) {
                        node.timer().after(RETRY_MS, () -> post(shardId, task));
                    }
                });
    }

    private static Function<QueueCore, Errors> withoutResult(Consumer<QueueCore> task) {
        return core -> {
            task.accept(core);
            return Errors.NONE;
        };
    }

    private static Map<QueueId, Errors> each(Set<QueueId> ids, Function<QueueId, Errors> result) {
        Map<QueueId, Errors> results = new LinkedHashMap<>();
        ids.forEach(id -> results.put(id, result.apply(id)));
        return results;
    }
}
