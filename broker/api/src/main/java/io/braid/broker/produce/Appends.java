package io.braid.broker.produce;

import io.braid.broker.access.Authorizer;
import io.braid.broker.data.Sender;
import io.braid.broker.data.Write;
import io.braid.broker.data.WriteResult;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ResponseBudget;
import io.braid.broker.handler.TrafficListener;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.append.KeyedAppend;
import io.braid.broker.shard.append.TransactionalWriter;
import io.braid.broker.shard.replica.ClientAppend;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.image.ClusterImage;
import io.braid.image.SchemaTable;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.limit.LogLimiter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes and validates batches, submits them to the shards that this broker leads, and collects their results. Every
 * protocol appends through this class, with an {@link AppendCall}. Thread-safe.
 */
public final class Appends {
    private static final Logger LOG = LoggerFactory.getLogger(Appends.class);

    /** The largest request that the event loop decompresses itself. */
    private static final int MAX_QUICK_REQUEST_BYTES = 64 << 10;

    private static final long MAX_SWITCH_WAIT_MS = 500;
    private static final long REROUTE_BACKOFF_MS = 5;
    private static final long HOLD_POLL_MS = 50;
    private static final long WARNING_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /** The age of a request at which it no longer follows a move. A switch takes longer only without a controller. */
    private static final long MAX_REROUTE_MS = 10_000;

    /** Creates the lookup that decides a conditional append to a key. */
    @FunctionalInterface
    public interface KeyLookups {
        KeyedAppend.Lookup of(TopicImage topic, int partition, byte[] key);
    }

    private final int brokerId;
    private final Shards shards;
    private final MetadataSource metadata;
    private final Supplier<ClusterImage> image;
    private final ProduceRouter router;
    private final TrafficListener traffic;
    private final Executor checkers;
    private final KeyLookups keys;
    private final ResponseBudget responses;
    private final AtomicInteger waiting = new AtomicInteger();
    private final LogLimiter warnings = new LogLimiter(WARNING_INTERVAL_NS);

    /**
     * @param schemas empty to skip the validation of schemas and headers
     * @param checkers a bounded pool for validation that must decompress batches or parse payloads
     */
    public Appends(
            int brokerId,
            Shards shards,
            MetadataSource metadata,
            TopicRules rules,
            Optional<SchemaValidator> schemas,
            Authorizer authorizer,
            Executor checkers,
            KeyLookups keys,
            TrafficListener traffic,
            ResponseBudget responses) {
        this.responses = responses;
        this.shards = shards;
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.image = metadata::image;
        PlacementChanges placements = new PlacementChanges(brokerId, metadata.image(), metadata::appliedByAll);
        metadata.onImage(placements);
        this.router = new ProduceRouter(brokerId, rules, schemas, authorizer, shards.runtime()::wallMs, placements);
        this.traffic = traffic;
        this.checkers = checkers;
        this.keys = keys;
    }

    /** Returns an instance for dead letters, which their sender authorizes. Schemas and headers are not validated, because a rejection would block their queue. */
    public Appends forDeadLetters() {
        return new Appends(
                brokerId,
                shards,
                metadata,
                router.rules(),
                Optional.empty(),
                Authorizer.ALLOW_ALL,
                checkers,
                keys,
                traffic,
                responses);
    }

    /** Returns the number of requests that wait for a shard. Callable from any thread. */
    public int waiting() {
        return waiting.get();
    }

    /** Implements {@link io.braid.broker.data.DataService#append} for the partitions that this broker leads. */
    public CompletableFuture<List<WriteResult>> append(Sender from, List<Write> writes) {
        DirectAppend call =
                new DirectAppend(from, writes, this, shards.runtime().nowNs());
        confined(call, () -> start(call)).run();
        return call.results();
    }

    /** Call on the caller's event loop. */
    void start(AppendCall call) {
        new Round(call).route(true);
    }

    ClusterImage image() {
        return image.get();
    }

    ResponseBudget responses() {
        return responses;
    }

    private static Runnable confined(AppendCall call, Runnable step) {
        return () -> {
            try {
                step.run();
            } catch (RuntimeException | StackOverflowError e) {
                call.fail(e);
            }
        };
    }

    /**
     * One request on its way through the stages. A stage either calls the next one, or waits through {@link ProduceQueue}.
     * Owned by the connection's event loop, except that the pool may check the batches, and the last shard may respond.
     */
    private final class Round implements AppendTask.Response {
        private final AppendCall call;
        private final AppendCall.Options options;

        /** The number of tasks without a result, plus one until all are submitted. */
        private final AtomicInteger left = new AtomicInteger();

        private ClusterImage validated;
        private List<TopicProduce> topics;

        /** Null unless later requests wait for the results of this one. */
        private Runnable onResults;

        Round(AppendCall call) {
            this.call = call;
            this.options = call.options();
        }

        /**
         * Stage 1: finds the shards, and waits once for a partition that is moving to this broker. The source can learn of the
         * switch first and redirect its producers here, and rejecting them would cost a backoff. Also waits for {@link
         * PlacementChanges}.
         */
        private void route(boolean mayWait) {
            validated = image.get();
            topics = router.route(call, validated);
            if (TopicProduce.anyPartition(topics, PartitionProduce::isHeld) && mayReroute()) {
                shards.runtime().delayed(HOLD_POLL_MS, TimeUnit.MILLISECONDS).execute(pause(() -> route(mayWait)));
            } else if (mayWait && TopicProduce.anyPartition(topics, PartitionProduce::arriving)) {
                PartitionProduce first = partitions()
                        .filter(PartitionProduce::arriving)
                        .findFirst()
                        .orElseThrow();
                await(
                        metadata.awaitImage(newer -> !first.isArriving(newer, brokerId), MAX_SWITCH_WAIT_MS),
                        () -> route(false));
            } else {
                check();
            }
        }

        /** Stage 2: validates the batches. A connection's first slow check uses the pool, because it may load a native codec. */
        private void check() {
            if (!TopicProduce.anyPartition(topics, PartitionProduce::mayBeSlow)
                    || (call.queue().hasUsedPool() && checkQuickly())) {
                checkAll();
                catchUpSchemas();
            } else {
                checkOnPool(this::catchUpSchemas);
            }
        }

        /** Stage 3: checks once more if the producer may have registered a schema through a broker that is ahead of this one. */
        private void catchUpSchemas() {
            if (!TopicProduce.anyPartition(topics, PartitionProduce::needsLatestSchemas)) {
                submit();
                return;
            }
            CompletableFuture<SchemaTable> latest =
                    router.schemas().orElseThrow().catchUp().get().copy();
            await(shards.runtime().orTimeout(latest, SchemaValidator.MAX_CATCH_UP_MS), () -> {
                if (!latest.isCompletedExceptionally()) {
                    partitions().forEach(p -> p.onCaughtUp(latest.join()));
                }
                checkOnPool(this::submit);
            });
        }

        /** Stage 4: sends one task to each shard, and a separate one for each condition on a key. */
        private void submit() {
            Map<Integer, List<ClientAppend>> byShard = new LinkedHashMap<>();
            List<PartitionProduce> byKey = new ArrayList<>(0);
            Optional<TransactionalWriter> writer = Optional.empty();
            boolean severalWriters = false;
            for (TopicProduce topic : topics) {
                for (PartitionProduce p : topic.partitions()) {
                    boolean due = p.takeForSubmission();
                    if (due && p.dependsOnKeys() && byKey.size() == KeyCondition.MAX_BATCHES) {
                        p.reject(
                                Errors.INVALID_REQUEST,
                                "a request may have at most " + KeyCondition.MAX_BATCHES
                                        + " batches with a condition on their key");
                    } else if (due && p.dependsOnKeys()) {
                        byKey.add(p);
                    } else if (due) {
                        byShard.computeIfAbsent(p.shardId(), id -> new ArrayList<>())
                                .add(p.append().sentBy(call.caller().principal()));
                    }
                    if (p.writer().isPresent()) {
                        severalWriters |= writer.isPresent() && !writer.equals(p.writer());
                        writer = p.writer();
                    }
                }
            }
            if (severalWriters) {
                byShard.values()
                        .forEach(appends -> appends.forEach(append -> append.fail(
                                Errors.INVALID_PRODUCER_ID_MAPPING,
                                "the request has transactional batches from more than one producer")));
                byShard.clear();
            }
            if (byShard.isEmpty() && byKey.isEmpty()) {
                respond();
                return;
            }
            waiting.incrementAndGet();
            left.set(byShard.size() + byKey.size() + 1);
            long deadlineMs = shards.runtime().steadyMs() + Math.max(0, options.timeoutMs());
            Map<Integer, AppendTask> tasks = new LinkedHashMap<>();
            for (Map.Entry<Integer, List<ClientAppend>> each : byShard.entrySet()) {
                MetadataFence fence = MetadataFence.of(validated, each.getKey(), image, options.copiedVersion());
                List<PartitionAppend> appends = new ArrayList<>(each.getValue().size());
                each.getValue().forEach(append -> appends.add(append.fencedBy(fence)));
                tasks.put(
                        each.getKey(),
                        new AppendTask(appends, options.allAcks(), deadlineMs, writer, Optional.empty(), this));
            }
            shards.append(tasks);
            for (PartitionProduce p : byKey) {
                p.append().sentBy(call.caller().principal()).fencedBy(MetadataFence.of(validated, p.shardId(), image));
                TopicImage topic = validated.topic(p.topicId()).orElseThrow();
                LongSupplier lastErasure = () -> image.get().erasures().lastOfKeys(topic);
                p.append().conditions().keys().forEach(check -> check.observeErasures(lastErasure));
                Function<byte[], KeyedAppend.Lookup> lookup = key -> keys.of(topic, p.partition(), key);
                shards.append(Map.of(
                        p.shardId(),
                        new AppendTask(List.of(p.append()), true, deadlineMs, p.writer(), Optional.of(lookup), this)));
            }
            if (TopicProduce.anyPartition(topics, PartitionProduce::followsMove)) {
                onResults = pause(this::followMoves);
            }
            if (left.decrementAndGet() == 0) {
                complete();
            }
        }

        /**
         * Stage 5: submits the batches without a sequence number again if a move's switch has rejected them. The client's own
         * retry would follow its later batches.
         */
        private void followMoves() {
            if (partitions().noneMatch(p -> p.missedSwitch(image.get(), brokerId)) || !mayReroute()) {
                respond();
                return;
            }
            shards.runtime().delayed(REROUTE_BACKOFF_MS, TimeUnit.MILLISECONDS).execute(pause(() -> {
                validated = image.get();
                partitions().filter(p -> p.missedSwitch(validated, brokerId)).forEach(p -> p.reroute(validated));
                submit();
            }));
        }

        /**
         * Called when a task has its results. On the event loop, a response can start the connection's next request, which
         * must not happen in the middle of an append.
         */
        @Override
        public void run() {
            if (left.decrementAndGet() > 0) {
                return;
            }
            if (call.loop().inEventLoop()) {
                call.loop().execute(this::complete);
            } else {
                complete();
            }
        }

        private void complete() {
            waiting.decrementAndGet();
            if (onResults == null) {
                respond();
            } else {
                onResults.run();
            }
        }

        private boolean mayReroute() {
            long ageMs = TimeUnit.NANOSECONDS.toMillis(shards.runtime().nowNs() - call.receivedNs());
            return ageMs < Math.min(MAX_REROUTE_MS, options.timeoutMs())
                    && !call.loop().isShuttingDown();
        }

        private boolean checkQuickly() {
            if (call.sizeBytes() > MAX_QUICK_REQUEST_BYTES) {
                return false;
            }
            long nowMs = shards.runtime().wallMs();
            for (TopicProduce topic : topics) {
                for (PartitionProduce p : topic.partitions()) {
                    if (!p.checkQuickly(nowMs)) {
                        return false;
                    }
                }
            }
            return true;
        }

        private void checkAll() {
            long nowMs = shards.runtime().wallMs();
            for (TopicProduce topic : topics) {
                for (PartitionProduce p : topic.partitions()) {
                    p.check(options, nowMs);
                    p.checkReserved(call.caller(), validated, topic.name());
                    if (p.isMisplaced()) {
                        warnOfMisplacedKey(call, p);
                    }
                    long bytes = p.badRecordBytes();
                    if (bytes > PartitionProduce.BAD_RECORD_BYTES
                            && !call.memory().tryCharge(bytes)) {
                        p.keepFirstBadRecord();
                    }
                }
            }
        }

        private void checkOnPool(Runnable next) {
            call.queue().runOnPool(checkers, this::checkAll, confined(call, next), cause -> {
                LOG.error("event=produce_check_failed {}", call, cause);
                partitions().forEach(p -> p.reject(Errors.UNKNOWN_SERVER_ERROR, null));
                respond();
            });
        }

        private void await(CompletableFuture<?> event, Runnable next) {
            Runnable resume = pause(next);
            var unused = event.whenComplete((result, failure) -> resume.run());
        }

        private Runnable pause(Runnable next) {
            return call.queue().pause(confined(call, next));
        }

        private Stream<PartitionProduce> partitions() {
            return topics.stream().flatMap(topic -> topic.partitions().stream());
        }

        private void respond() {
            for (TopicProduce topic : topics) {
                long bytes = 0;
                for (PartitionProduce p : topic.partitions()) {
                    if (p.error() != Errors.NONE) {
                        traffic.rejected(ApiKeys.PRODUCE, p.error());
                    } else if (p.streamStatus() == null) {
                        traffic.produced(topic.id(), p.partition(), p.shardId(), p.sizeBytes());
                        bytes += p.sizeBytes();
                    }
                }
                if (bytes > 0) {
                    router.rules().onAppended(topic.name(), bytes);
                }
            }
            call.complete(topics);
        }
    }

    /** Logs the reason too, because librdkafka and franz-go report only the error code. */
    private void warnOfMisplacedKey(AppendCall call, PartitionProduce p) {
        if (warnings.tryAcquire(shards.runtime().nowNs())) {
            LOG.warn(
                    "event=misplaced_key_rejected topic={} user={} {} reason=\"{}\"",
                    image.get().topic(p.topicId()).map(TopicImage::name).orElse(""),
                    call.caller().principal(),
                    call,
                    p.message());
        }
    }
}
