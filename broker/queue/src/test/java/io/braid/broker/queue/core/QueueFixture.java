package io.braid.broker.queue.core;

import static io.braid.broker.share.Acknowledgement.Type.ACCEPT;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.coordinator.CoordinatorDecision;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.queue.core.DeadLetterBatch.Destination;
import io.braid.broker.queue.store.CarriedQueues;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.queue.store.QueueRecordFormat;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueEvents;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueStatus;
import io.braid.broker.share.QueueSubscriptions;
import io.braid.broker.share.QueueWaiter;
import io.braid.broker.share.TopicWaiter;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.Relocation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** One queue on a modeled log. Its state passes through the stored format, and its I/O completes only when the test says so. */
final class QueueFixture implements QueueIo {
    private static final QueueRecordFormat FORMAT = new QueueRecordFormat();
    private static final TopicImage TOPIC = topic(1, "jobs", Map.of());
    private static final TopicImage VIEW = topic(2, "all", Map.of(TopicImage.VIEW_OF, "t."));
    private static final TopicImage DEAD = topic(3, "dlq.jobs", Map.of());
    static final ClusterImage IMAGE = ClusterImage.EMPTY.apply(
            1,
            Stream.of(TOPIC, VIEW, DEAD)
                    .<MetadataRecord>map(MetadataRecord.TopicCreated::new)
                    .toList());

    record Job(long key, long tenant, long dueMs) {}

    final class Worker implements QueueWaiter {
        final String name;
        int wakes;

        Worker(String name) {
            this.name = name;
        }

        @Override
        public TopicWaiter topicWaiter() {
            throw new AssertionError("the topic is not wide");
        }

        @Override
        public QueueId queue() {
            return id;
        }

        @Override
        public boolean wake() {
            wakes++;
            return true;
        }

        Acquisition tryFetch(int maxRecords) {
            return call(c -> c.acquire(
                            new QueueDelivery.Demand(name, "User:ANONYMOUS", maxRecords, Integer.MAX_VALUE, true),
                            List.of(this)))
                    .get(0);
        }

        /** Completes all I/O before it gives up. */
        List<Long> fetch(int maxRecords) {
            completeIo();
            List<Long> offsets = offsets(tryFetch(maxRecords));
            completeIo();
            return offsets.isEmpty() ? offsets(tryFetch(maxRecords)) : offsets;
        }

        Errors acknowledge(Acknowledgement.Type type, List<Long> offsets) {
            return call(c -> c.acknowledge(
                    id,
                    name,
                    offsets.stream()
                            .map(offset -> new Acknowledgement(offset, offset, type))
                            .toList()));
        }

        /** Accepts all records that can be delivered now, and returns them. */
        List<Long> drain() {
            List<Long> all = new ArrayList<>();
            for (List<Long> some = fetch(500); !some.isEmpty(); some = fetch(500)) {
                assertThat(acknowledge(ACCEPT, some)).isEqualTo(Errors.NONE);
                all.addAll(some);
            }
            return all;
        }
    }

    final QueueId id;
    final List<Job> log = new ArrayList<>();
    final List<QueueRecord> stateLog = new ArrayList<>();
    final List<Long> deadLetters = new ArrayList<>();
    final ArrayDeque<Runnable> io;
    final QueueBudget budget;
    final Suspensions suspensions = new Suspensions();
    ClusterImage image = IMAGE;
    int shardId;
    long nowMs = 1_000_000;
    int attempts = 5;
    int maxLocks = 2000;
    long startAgeMs = QueueSettings.EARLIEST;
    QueueOrdering ordering = QueueOrdering.NONE;
    QueueSettings.Backoff backoff = QueueSettings.Backoff.NONE;
    boolean deadLetterTopic;
    long logStart;
    long expiryStamp;
    long lost;
    int maxLetters = Integer.MAX_VALUE;
    /** The response to a batch of dead letters. The batch is stored even if this is a timeout. */
    Errors sendResult = Errors.NONE;

    CoordinatorMemory memory;
    QueueCore core;

    private final long budgetBytes;
    private final Map<Destination, List<Long>> sent = new HashMap<>();
    private long producerIds;
    private Runnable onNewRecords;
    private boolean armed;

    QueueFixture(boolean view, long budgetBytes) {
        this(view, budgetBytes, new ArrayDeque<>());
    }

    QueueFixture(boolean view, long budgetBytes, ArrayDeque<Runnable> io) {
        this.io = io;
        id = new QueueId("workers", (view ? VIEW : TOPIC).id(), 0);
        this.budgetBytes = budgetBytes;
        budget = new QueueBudget(budgetBytes);
        subscribe();
        failOver();
    }

    private static TopicImage topic(int id, String name, Map<String, String> configs) {
        return new TopicImage(
                new Uuid(id, id), name, 1, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.of(configs));
    }

    static List<Long> offsets(Acquisition acquisition) {
        return acquisition.ranges().stream()
                .flatMap(range -> LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                        .boxed())
                .toList();
    }

    void produce(int count) {
        produce(count, i -> new Job(0, 0, 0));
    }

    void produce(int count, IntFunction<Job> jobs) {
        IntStream.range(0, count).mapToObj(jobs).forEach(log::add);
        if (armed) {
            armed = false;
            onNewRecords.run();
        }
    }

    void subscribe() {
        image = subscribed(image, id.group(), image.topic(id.topicId()).orElseThrow());
    }

    static ClusterImage subscribed(ClusterImage image, String group, TopicImage topic) {
        var change = QueueSubscriptions.addition(image, group, topic.name()).orElseThrow();
        Configs configs =
                Configs.of(Map.of(topic.name(), change.operations().get(0).value()));
        return image.apply(
                image.version() + 1,
                List.of(new MetadataRecord.ConfigsChanged(change.resourceType(), change.resourceName(), configs)));
    }

    QueueIo open(Runnable listener) {
        onNewRecords = listener;
        return this;
    }

    void failOver() {
        if (core != null) {
            core.onUnload(Errors.NOT_COORDINATOR);
        }
        memory = new CoordinatorMemory(budgetBytes, 2 * budgetBytes, false);
        core = new QueueCore(
                new QueueCore.Environment(
                        shardId,
                        suspensions,
                        (any, group) -> new QueueSettings(
                                30_000,
                                attempts,
                                maxLocks,
                                maxLocks / 2,
                                true,
                                startAgeMs,
                                false,
                                ordering,
                                true,
                                backoff,
                                new QueueSettings.DeadLetters(deadLetterTopic ? DEAD.name() : "", true)),
                        (queue, listener) -> open(listener),
                        (topicId, timestampMs, startLsn, listener) -> {
                            throw new AssertionError("the topic is not wide");
                        },
                        task -> io.add(() -> run(c -> task.run())),
                        (kind, records) -> lost += kind == QueueEvents.Kind.LOST ? records : 0,
                        budget),
                memory.open());
        stateLog.forEach(core::apply);
        core.onLoaded(image, nowMs);
    }

    /** Starts a move to the other of two shards, and returns the suspended state. */
    byte[] suspend() {
        int next = image.topic(TOPIC.id()).orElseThrow().relocations().nextStoredAs();
        relocate(relocation().movingTo(1 - shardId, false).begun(next, 0));
        int source = relocation().home().storedAs();
        suspensions.add(new CopyKey(TOPIC.id(), source));
        return CarriedQueues.encode(call(c -> c.moves().export(new CopyKey(TOPIC.id(), source))));
    }

    void cancelMove() {
        relocate(relocation().cancelled());
        suspensions.remove(CopyKey.at(TOPIC.id(), relocation().home()));
    }

    /** Continues as the target shard, whose log is empty. */
    ApiError arrive(byte[] state) {
        shardId = 1 - shardId;
        stateLog.clear();
        failOver();
        return replace(relocation().incoming().orElseThrow().storedAs(), state);
    }

    ApiError replace(int storedAs, byte[] state) {
        return call(c -> c.moves()
                .replace(
                        new CopyKey(TOPIC.id(), storedAs),
                        CarriedQueues.decode(state, new CopyKey(TOPIC.id(), storedAs))));
    }

    void completeMove() {
        relocate(relocation().switched(0, log.size()));
        run(QueueCore::followMetadata);
    }

    private Relocation relocation() {
        return image.topic(TOPIC.id()).orElseThrow().relocation(0);
    }

    private void relocate(Relocation changed) {
        int next = image.topic(TOPIC.id()).orElseThrow().relocations().nextStoredAs() + 1;
        image = image.apply(next, List.of(new MetadataRecord.RelocationsChanged(TOPIC.id(), List.of(changed), next)));
    }

    /** Writes a snapshot, and deletes the log before an earlier index. */
    void snapshot(int keptFrom) {
        core.state().keys().forEach(key -> core.state().snapshot(key, this::append));
        stateLog.subList(0, keptFrom).clear();
    }

    void advance(long ms) {
        nowMs += ms;
        if (core.nextDeadlineMs() <= nowMs) {
            commit(core.tick(image, nowMs));
        }
    }

    void completeIo() {
        for (int steps = 0; !io.isEmpty(); steps++) {
            if (steps > 100_000) {
                throw new AssertionError("the queue never stops scanning");
            }
            io.remove().run();
        }
    }

    QueueStatus status() {
        return call(c -> c.describe(id.group(), Set.of())).get(0).status();
    }

    /** Deletes the records below an offset, and lets the queue find out. */
    void deleteBelow(long offset) {
        logStart = offset;
        RetentionCheck.Result result = new RetentionCheck.Result(
                new DeletedOffsets(offset, new TreeMap<>()), expiryStamp, 0, Optional.empty(), "");
        run(c -> c.retentionChecks(c.mayLoseRecords(), 0, false).forEach(check -> c.onChecked(check, result, false)));
        completeIo();
    }

    long redrive() {
        return call(c -> c.redrive(id.group(), Set.of()));
    }

    void run(Consumer<QueueCore> operation) {
        call(c -> {
            operation.accept(c);
            return true;
        });
    }

    <T> T call(Function<QueueCore, T> operation) {
        CompletableFuture<T> result = new CompletableFuture<>();
        commit(core.decide(new QueueRequest<>(operation, Reply.completing(result)), image, nowMs));
        return result.join();
    }

    private void commit(CoordinatorDecision<QueueRecord, QueueRequest<?>> decision) {
        decision.records().forEach(this::append);
        decision.responses().forEach(DeferredResponse::send);
    }

    private void append(QueueRecord record) {
        stateLog.add(FORMAT.read(FORMAT.key(record), FORMAT.value(record)));
    }

    private <T> CompletableFuture<T> later(Supplier<T> result) {
        CompletableFuture<T> future = new CompletableFuture<>();
        io.add(() -> future.complete(result.get()));
        return future;
    }

    @Override
    public CompletableFuture<Long> findOffset(long timestampMs) {
        return later(() -> timestampMs == QueueSettings.LATEST ? log.size() : 0L);
    }

    /** Batches have 40 records. */
    @Override
    public CompletableFuture<ScanResult> scan(Scan scan) {
        return later(() -> {
            armed |= scan.kind() == Scan.Kind.FORWARD;
            ScanResult found = new ScanResult(scan);
            long end = Math.min(scan.endOffset(), log.size());
            long offset = Math.min(end, Math.max(logStart, scan.fromOffset()));
            for (; offset < end && !found.isFull(); offset++) {
                Job job = log.get((int) offset);
                long lane = scan.mode().ordering() == QueueOrdering.NONE ? 0 : job.key();
                int last = found.size() - 1;
                if (last >= 0
                        && offset % 40 != 0
                        && (lane | job.dueMs() | found.lane(last) | found.dueMs(last)) == 0
                        && found.tenant(last) == job.tenant()) {
                    found.extendLast();
                } else {
                    found.add(offset, 1, 100, lane, job.tenant(), job.dueMs());
                }
            }
            found.expiryStamp(expiryStamp);
            return found.finish(offset, logStart, offset < end);
        });
    }

    @Override
    public CompletableFuture<NavigableMap<Long, Long>> findDueTimes(List<AcquiredRange> ranges) {
        NavigableMap<Long, Long> dueTimes = new TreeMap<>();
        for (AcquiredRange range : ranges) {
            long dueMs = log.get((int) range.firstOffset()).dueMs();
            dueTimes.put(range.firstOffset(), dueMs == ScanResult.MALFORMED ? dueMs : Math.abs(dueMs));
        }
        return later(() -> dueTimes);
    }

    @Override
    public CompletableFuture<Destination> findDestination(String topic, Optional<Destination> previous) {
        return later(() -> previous.orElseGet(() -> new Destination(DEAD.id(), 0, producerIds++, 0)));
    }

    @Override
    public CompletableFuture<Errors> send(DeadLetterBatch batch) {
        List<Long> offsets = offsets(Acquisition.of(
                batch.letters().stream().map(DeadLetterBatch.Letters::range).toList(), null));
        return later(() -> {
            if (offsets.size() > maxLetters) {
                return Errors.MESSAGE_TOO_LARGE;
            }
            if (sendResult == Errors.NONE || sendResult == Errors.REQUEST_TIMED_OUT) {
                if (sent.putIfAbsent(batch.destination(), offsets) == null) {
                    deadLetters.addAll(offsets);
                }
                assertThat(offsets).as("a resent batch").isEqualTo(sent.get(batch.destination()));
            }
            return sendResult;
        });
    }

    @Override
    public void warn(String problem) {}

    @Override
    public void close() {}
}
