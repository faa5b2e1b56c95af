package io.braid.broker.produce;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.ApiHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.PartitionLeaderHints;
import io.braid.broker.handler.ResponseBudget;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.handler.TrafficListener;
import io.braid.broker.peer.DeadLetterRequest;
import io.braid.broker.shard.AppendTask;
import io.braid.broker.shard.KeyedAppend;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.TransactionalWriter;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.protocol.AppendCondition;
import io.braid.protocol.MetadataVersionTag;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.stream.LeaderEpochTag;
import io.braid.protocol.stream.StreamChange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles Produce: validates batches, submits them to their shards, and responds according to {@code acks}. Supports
 * versions 3 to 13; versions 0 to 2 are advertised but rejected (KAFKA-18659).
 *
 * <p>Thread-safe. The batches are slices of the request's frame, which is retained until the response.
 */
public final class ProduceHandler implements ApiHandler {
    private static final Logger LOG = LoggerFactory.getLogger(ProduceHandler.class);
    private static final short FIRST_VERSION_WITH_BATCHES = 3;
    private static final short FIRST_VERSION_WITH_ZSTD = 7;
    /** From this version, a write adds its partition to the transaction (KIP-890). */
    private static final short FIRST_VERSION_WITHOUT_ANNOUNCEMENT = 12;

    private static final short FIRST_VERSION_WITH_IDS = 13;
    private static final short FIRST_FLEXIBLE_VERSION = 9;
    private static final short FIRST_VERSION_WITH_HINTS = 10;
    private static final short ACKS_ALL = -1;

    /** The largest request that the event loop decompresses itself. */
    private static final int MAX_QUICK_REQUEST_BYTES = 64 << 10;

    /** Each condition on a key costs a task of the reader threads, which all clients share. */
    private static final int MAX_KEY_CONDITIONS = 16;

    private static final long REROUTE_BACKOFF_MS = 5;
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
    private final LongSupplier wallMs;
    private final TopicRules rules;
    private final Optional<SchemaValidator> schemas;
    private final Authorizer authorizer;
    private final Executor checkers;
    private final KeyLookups keys;
    private final TrafficListener traffic;
    private final ResponseBudget responses;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong nextWarningNs;

    /**
     * @param schemas empty to skip schema validation
     * @param checkers a bounded pool for validation that must decompress batches or parse payloads
     */
    public ProduceHandler(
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
        this.wallMs = shards.runtime()::wallMs;
        this.rules = rules;
        this.schemas = schemas;
        this.authorizer = authorizer;
        this.checkers = checkers;
        this.keys = keys;
        this.traffic = traffic;
        this.nextWarningNs = new AtomicLong(shards.runtime().nowNs());
    }

    /** Returns a handler for dead letters, which their sender authorizes. Schemas do not apply, because a rejection would block their queue. */
    public ProduceHandler forDeadLetters() {
        return new ProduceHandler(
                brokerId,
                shards,
                metadata,
                rules,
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

    @Override
    public void handle(RequestContext ctx) {
        SwitchWait wait = ctx.connection().get(SwitchWait.class).orElse(null);
        if (wait != null && wait.isWaiting()) {
            wait.delay(ctx.confined(() -> produce(ctx, true)));
        } else {
            produce(ctx, true);
        }
    }

    private void produce(RequestContext ctx, boolean mayWait) {
        ProduceRequestData request = (ProduceRequestData) ctx.body();
        List<TopicProduce> topics = new ArrayList<>(request.topicData().size());
        boolean mayBeSlow = false;
        boolean followsMove = false;
        Errors requestError = validate(ctx, request);
        ClusterImage now = image.get();
        for (ProduceRequestData.TopicProduceData sent : request.topicData()) {
            TopicProduce topic = route(ctx, now, sent, requestError);
            topics.add(topic);
            for (PartitionProduce p : topic.partitions()) {
                if (mayWait && p.arriving()) {
                    awaitSwitch(ctx, topic.id(), p.partition());
                    return;
                }
                mayBeSlow |= p.mayBeSlow();
                followsMove |= p.followsMove();
            }
        }
        if (followsMove) {
            ctx.onCompleted(SwitchWait.holdLater(ctx.connection()));
        }
        boolean allAcks = request.acks() == ACKS_ALL;
        Optional<CheckingQueue> queue = ctx.connection().get(CheckingQueue.class);
        // A connection's first compressed request uses the pool, because it may have to load the codec's native
        // library.
        boolean here = queue.isEmpty() ? !mayBeSlow : queue.get().idle() && (!mayBeSlow || checkQuickly(ctx, topics));
        if (here) {
            check(ctx, topics, allAcks);
            onChecked(ctx, now, topics, allAcks);
            return;
        }
        BooleanSupplier quickly = () -> checkQuickly(ctx, topics);
        checkingQueue(ctx)
                .check(
                        quickly,
                        () -> check(ctx, topics, allAcks),
                        ctx.confined(() -> onChecked(ctx, now, topics, allAcks)),
                        e -> onCheckFailed(ctx, topics, e));
    }

    private CheckingQueue checkingQueue(RequestContext ctx) {
        CheckingQueue queue = ctx.connection().get(CheckingQueue.class).orElse(null);
        if (queue == null) {
            queue = new CheckingQueue(ctx.connection().eventLoop(), checkers);
            ctx.connection().put(queue);
        }
        return queue;
    }

    private void onCheckFailed(RequestContext ctx, List<TopicProduce> topics, RuntimeException cause) {
        LOG.error("event=produce_check_failed {}", ctx.connection(), cause);
        topics.forEach(t -> t.partitions().forEach(p -> p.reject(Errors.UNKNOWN_SERVER_ERROR, null)));
        respond(ctx, topics);
    }

    /** Appends the batches, unless the producer may have registered a schema through a broker that is ahead of this one. */
    private void onChecked(RequestContext ctx, ClusterImage validated, List<TopicProduce> topics, boolean allAcks) {
        if (!anyPartition(topics, PartitionProduce::needsLatestSchemas)) {
            append(ctx, validated, topics, allAcks);
            return;
        }
        CompletableFuture<Void> caughtUp = shards.runtime()
                .orTimeout(schemas.orElseThrow().catchUp().get().copy(), SchemaValidator.MAX_CATCH_UP_MS)
                .thenAcceptAsync(
                        latest -> topics.forEach(t -> t.partitions().forEach(p -> p.onCaughtUp(latest))),
                        ctx.connection().eventLoop());
        checkingQueue(ctx)
                .checkAgain(
                        caughtUp,
                        () -> check(ctx, topics, allAcks),
                        ctx.confined(() -> append(ctx, validated, topics, allAcks)),
                        e -> onCheckFailed(ctx, topics, e));
    }

    private boolean checkQuickly(RequestContext ctx, List<TopicProduce> topics) {
        if (ctx.sizeBytes() > MAX_QUICK_REQUEST_BYTES) {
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

    private void awaitSwitch(RequestContext ctx, Uuid topicId, int partition) {
        Predicate<ClusterImage> arrived = newer -> newer.topic(topicId)
                .filter(topic -> SwitchWait.isArriving(newer, topic, partition, brokerId))
                .isEmpty();
        SwitchWait.start(ctx.connection(), metadata, arrived, ctx.confined(() -> produce(ctx, false)));
    }

    private record TopicProduce(Uuid id, String name, List<PartitionProduce> partitions) {}

    private Errors validate(RequestContext ctx, ProduceRequestData request) {
        if (ctx.apiVersion() < FIRST_VERSION_WITH_BATCHES) {
            return Errors.UNSUPPORTED_VERSION;
        }
        if (request.acks() < ACKS_ALL || request.acks() > 1) {
            return Errors.INVALID_REQUIRED_ACKS;
        }
        String id = request.transactionalId();
        return id == null || authorizer.allows(Caller.of(ctx), AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, id)
                ? Errors.NONE
                : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    }

    private TopicProduce route(
            RequestContext ctx, ClusterImage now, ProduceRequestData.TopicProduceData sent, Errors requestError) {
        boolean byId = ctx.apiVersion() >= FIRST_VERSION_WITH_IDS;
        Optional<TopicImage> topic = byId ? now.topic(sent.topicId()) : now.topic(sent.name());
        String name = topic.map(TopicImage::name).orElse(sent.name());
        Errors error = requestError;
        String message = null;
        AclOperation needed = operationOf(sent);
        boolean writes = needed == AclOperation.WRITE;
        // A client without WRITE permission must not learn whether the topic exists.
        boolean named = topic.isPresent() || !byId;
        if (error == Errors.NONE && named && !authorizer.allowsOnTopic(Caller.of(ctx), needed, name)) {
            error = Errors.TOPIC_AUTHORIZATION_FAILED;
        } else if (error == Errors.NONE && topic.isEmpty()) {
            error = byId ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
        } else if (error == Errors.NONE && topic.get().internal()) {
            error = Errors.INVALID_TOPIC_EXCEPTION;
            message = "clients may not write to the internal topic " + name;
        } else if (error == Errors.NONE && topic.get().isView()) {
            error = Errors.INVALID_TOPIC_EXCEPTION;
            message = name + " is a view of the topics with the prefix " + new ViewImage(topic.get()).prefix()
                    + " and is read-only; write to those topics instead";
        } else if (error == Errors.NONE && writes && topic.get().isMirrored()) {
            error = Errors.POLICY_VIOLATION;
            message = topic.get().mirror().orElseThrow().readOnlyMessage(name);
        }
        if (error == Errors.NONE && writes) {
            message = rules.writeBlock(now, topic.get()).orElse(null);
            error = message == null ? Errors.NONE : Errors.POLICY_VIOLATION;
        }
        TopicRules.Settings settings = error == Errors.NONE ? settingsOf(now, topic.get(), name) : null;
        Uuid id = topic.map(TopicImage::id).orElse(sent.topicId());
        List<PartitionProduce> partitions = new ArrayList<>(sent.partitionData().size());
        for (ProduceRequestData.PartitionProduceData data : sent.partitionData()) {
            PartitionProduce p = new PartitionProduce(data, ctx.isForwarded());
            if (error != Errors.NONE) {
                p.reject(error, message);
            } else if (data.index() < 0 || data.index() >= topic.get().partitionCount()) {
                p.reject(Errors.UNKNOWN_TOPIC_OR_PARTITION, null);
            } else {
                p.routeTo(topic.get(), id, settings);
                p.routeToStream(now, topic.get(), wallMs);
                if (p.isMoving()) {
                    p.onMoving();
                    p.arriving(SwitchWait.isArriving(now, topic.get(), data.index(), brokerId));
                }
            }
            partitions.add(p);
        }
        return new TopicProduce(id, name, partitions);
    }

    /** Returns WRITE, unless the topic's only batch is a query of its stream. */
    private static AclOperation operationOf(ProduceRequestData.TopicProduceData sent) {
        if (sent.partitionData().size() == 1
                && sent.partitionData().get(0).records() instanceof MemoryRecords records) {
            StreamChange change = PartitionProduce.changeOf(records.buffer());
            if (change.isQuery()) {
                return change.has(StreamChange.TOUCHES) ? AclOperation.READ : AclOperation.DESCRIBE;
            }
        }
        return AclOperation.WRITE;
    }

    private TopicRules.Settings settingsOf(ClusterImage now, TopicImage topic, String name) {
        TopicRules.Settings shared = rules.of(now, topic);
        if (shared.validated().isEmpty() || schemas.isEmpty()) {
            return shared;
        }
        SchemaCheck check = new SchemaCheck(schemas.get(), now.schemas(), name, shared);
        return shared.with(shared.batch().with(check));
    }

    private void check(RequestContext ctx, List<TopicProduce> topics, boolean allAcks) {
        long nowMs = shards.runtime().wallMs();
        boolean zstd = ctx.apiVersion() >= FIRST_VERSION_WITH_ZSTD;
        boolean announced = ctx.apiVersion() < FIRST_VERSION_WITHOUT_ANNOUNCEMENT;
        String transactionalId = ((ProduceRequestData) ctx.body()).transactionalId();
        for (TopicProduce topic : topics) {
            for (PartitionProduce p : topic.partitions()) {
                p.check(allAcks, zstd, transactionalId, announced, nowMs);
                if (p.isMisplaced()) {
                    warnOfMisplacedKey(ctx, p);
                }
                long bytes = p.badRecordBytes();
                if (bytes > PartitionProduce.BAD_RECORD_BYTES
                        && !ResponseMemory.attach(ctx, responses).tryCharge(bytes)) {
                    p.keepFirstBadRecord();
                }
            }
        }
    }

    /** Logs the reason too, because librdkafka and franz-go report only the error code. */
    private void warnOfMisplacedKey(RequestContext ctx, PartitionProduce p) {
        long nowNs = shards.runtime().nowNs();
        long dueNs = nextWarningNs.get();
        if (nowNs - dueNs >= 0 && nextWarningNs.compareAndSet(dueNs, nowNs + WARNING_INTERVAL_NS)) {
            LOG.warn(
                    "event=misplaced_key_rejected topic={} user={} {} reason=\"{}\"",
                    image.get().topic(p.topicId()).map(TopicImage::name).orElse(""),
                    ctx.principal(),
                    ctx.connection(),
                    p.message());
        }
    }

    private void append(RequestContext ctx, ClusterImage validated, List<TopicProduce> topics, boolean allAcks) {
        Map<Integer, List<PartitionAppend>> byShard = new LinkedHashMap<>();
        List<PartitionProduce> byKey = new ArrayList<>(0);
        Optional<TransactionalWriter> writer = Optional.empty();
        boolean severalWriters = false;
        for (TopicProduce topic : topics) {
            for (PartitionProduce p : topic.partitions()) {
                boolean due = p.takeForSubmission();
                if (due && p.append().keyCheck() != null && byKey.size() == MAX_KEY_CONDITIONS) {
                    p.reject(
                            Errors.INVALID_REQUEST,
                            "a request may have at most " + MAX_KEY_CONDITIONS
                                    + " batches with a condition on their key");
                } else if (due && p.append().keyCheck() != null) {
                    byKey.add(p);
                } else if (due) {
                    byShard.computeIfAbsent(p.shardId(), id -> new ArrayList<>())
                            .add(p.append());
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
            respond(ctx, topics);
            return;
        }
        waiting.incrementAndGet();
        Completion completion = new Completion(ctx, topics, byShard.size() + byKey.size());
        long deadlineMs = shards.runtime().steadyMs() + Math.max(0, ((ProduceRequestData) ctx.body()).timeoutMs());
        Map<Integer, AppendTask> tasks = new LinkedHashMap<>();
        for (Map.Entry<Integer, List<PartitionAppend>> each : byShard.entrySet()) {
            MetadataFence fence = MetadataFence.of(validated, each.getKey(), image, copiedVersion(ctx));
            each.getValue().forEach(append -> append.fencedBy(fence).sentBy(ctx.principal()));
            tasks.put(
                    each.getKey(),
                    new AppendTask(each.getValue(), allAcks, deadlineMs, writer, Optional.empty(), completion));
        }
        shards.append(tasks);
        for (PartitionProduce p : byKey) {
            p.append().fencedBy(MetadataFence.of(validated, p.shardId(), image));
            TopicImage topic = validated.topic(p.topicId()).orElseThrow();
            KeyedAppend.Lookup lookup =
                    keys.of(topic, p.partition(), p.append().keyCheck().key());
            shards.append(
                    p.shardId(),
                    new AppendTask(
                            List.of(p.append()), true, deadlineMs, Optional.empty(), Optional.of(lookup), completion));
        }
        completion.onSubmitted();
    }

    private static long copiedVersion(RequestContext ctx) {
        DeadLetterRequest letters =
                ctx.connection().get(DeadLetterRequest.class).orElse(null);
        return letters == null ? DeadLetterRequest.NO_COPIES : letters.copiedVersion();
    }

    /**
     * Responds once every shard has its results. On the event loop, a response can start the connection's next request,
     * which must not happen in the middle of an append.
     */
    private final class Completion implements AppendTask.Response {
        private final RequestContext ctx;
        private final List<TopicProduce> topics;
        private final AtomicInteger left;

        Completion(RequestContext ctx, List<TopicProduce> topics, int shardCount) {
            this.ctx = ctx;
            this.topics = topics;
            this.left = new AtomicInteger(shardCount + 1);
        }

        void onSubmitted() {
            if (left.decrementAndGet() == 0) {
                complete();
            }
        }

        @Override
        public void run() {
            if (left.decrementAndGet() > 0) {
                return;
            }
            if (ctx.connection().eventLoop().inEventLoop()) {
                ctx.connection().eventLoop().execute(this::complete);
            } else {
                complete();
            }
        }

        private void complete() {
            waiting.decrementAndGet();
            if (mustReroute(ctx, topics)) {
                var unused = ctx.connection()
                        .eventLoop()
                        .schedule(ctx.confined(() -> reroute(ctx, topics)), REROUTE_BACKOFF_MS, TimeUnit.MILLISECONDS);
            } else {
                respond(ctx, topics);
            }
        }
    }

    /** A client's retry of a batch without a sequence number would follow its later batches, so the broker retries instead. */
    private boolean mustReroute(RequestContext ctx, List<TopicProduce> topics) {
        for (int t = 0; t < topics.size(); t++) {
            List<PartitionProduce> partitions = topics.get(t).partitions();
            for (int i = 0; i < partitions.size(); i++) {
                if (partitions.get(i).missedSwitch(image.get(), brokerId)) {
                    long ageMs = TimeUnit.NANOSECONDS.toMillis(shards.runtime().nowNs() - ctx.receivedNs());
                    return ageMs < Math.min(MAX_REROUTE_MS, ((ProduceRequestData) ctx.body()).timeoutMs())
                            && !ctx.connection().eventLoop().isShuttingDown();
                }
            }
        }
        return false;
    }

    private void reroute(RequestContext ctx, List<TopicProduce> topics) {
        ClusterImage now = image.get();
        topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(p -> p.missedSwitch(now, brokerId))
                .forEach(p -> p.reroute(now));
        append(ctx, now, topics, ((ProduceRequestData) ctx.body()).acks() == ACKS_ALL);
    }

    private void count(List<TopicProduce> topics) {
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
                rules.onAppended(topic.name(), bytes);
            }
        }
    }

    private void respond(RequestContext ctx, List<TopicProduce> topics) {
        count(topics);
        if (anyPartition(topics, p -> p.error() == Errors.NETWORK_EXCEPTION)) {
            // Given an error response, clients would ask this isolated broker for the new leader, which it does not
            // know.
            ctx.close("this broker is cut off from the cluster");
            return;
        }
        if (((ProduceRequestData) ctx.body()).acks() == 0) {
            completeWithoutAcks(ctx, topics);
            return;
        }
        ProduceResponseData response = new ProduceResponseData();
        boolean byId = ctx.apiVersion() >= FIRST_VERSION_WITH_IDS;
        for (TopicProduce topic : topics) {
            ProduceResponseData.TopicProduceResponse responded = new ProduceResponseData.TopicProduceResponse();
            if (byId) {
                responded.setTopicId(topic.id());
            } else {
                responded.setName(topic.name());
            }
            for (PartitionProduce p : topic.partitions()) {
                responded.partitionResponses().add(partition(ctx, response, topic.id(), p));
            }
            response.responses().add(responded);
        }
        if (ctx.apiVersion() >= FIRST_FLEXIBLE_VERSION) {
            MetadataVersionTag.add(response, image.get().version());
        }
        ctx.reply(response);
    }

    private static boolean anyPartition(List<TopicProduce> topics, Predicate<PartitionProduce> test) {
        for (int t = 0; t < topics.size(); t++) {
            List<PartitionProduce> partitions = topics.get(t).partitions();
            for (int i = 0; i < partitions.size(); i++) {
                if (test.test(partitions.get(i))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Sends no response. As in Kafka, an error closes the connection so that the producer notices. */
    private static void completeWithoutAcks(RequestContext ctx, List<TopicProduce> topics) {
        for (TopicProduce topic : topics) {
            for (PartitionProduce p : topic.partitions()) {
                if (p.error() != Errors.NONE) {
                    ctx.close("produce with acks=0 failed: topic=" + topic.name() + " partition=" + p.partition()
                            + " error=" + p.error());
                    return;
                }
            }
        }
        ctx.replyNothing();
    }

    private ProduceResponseData.PartitionProduceResponse partition(
            RequestContext ctx, ProduceResponseData response, Uuid topicId, PartitionProduce p) {
        ProduceResponseData.PartitionProduceResponse reply = new ProduceResponseData.PartitionProduceResponse()
                .setIndex(p.partition())
                .setErrorCode(p.error().code())
                .setBaseOffset(-1)
                .setLogAppendTimeMs(-1)
                .setLogStartOffset(p.logStartOffset());
        if (p.error() == Errors.NONE) {
            reply.setBaseOffset(p.append().baseOffset())
                    .setLogAppendTimeMs(p.append().logAppendTimeMs());
        } else {
            reply.setErrorMessage(p.message());
            if (p.append() != null && p.append().end() >= 0 && ctx.apiVersion() >= AppendCondition.FIRST_VERSION) {
                AppendCondition.addEndOffset(reply, p.append().end());
            }
            for (CheckedBatch.BadRecord bad : p.badRecords()) {
                reply.recordErrors()
                        .add(new ProduceResponseData.BatchIndexAndErrorMessage()
                                .setBatchIndex(bad.index())
                                .setBatchIndexErrorMessage(bad.message()));
            }
        }
        if (p.streamStatus() != null && ctx.apiVersion() >= FIRST_FLEXIBLE_VERSION) {
            p.streamStatus().addTo(reply);
        } else if (p.append() != null && p.append().keyCheck() != null) {
            p.append()
                    .keyCheck()
                    .versionAfter(p.append())
                    .ifPresent(version -> KeyCondition.addVersion(reply, version));
        }
        if (p.wantsEpoch()) {
            image.get()
                    .shard(p.shardId())
                    .ifPresent(shard -> LeaderEpochTag.add(reply, p.leaderEpoch(shard.leaderEpoch())));
        }
        if (ctx.apiVersion() >= FIRST_VERSION_WITH_HINTS && PartitionLeaderHints.isStale(p.error())) {
            PartitionLeaderHints.of(image.get(), topicId, p.partition(), ctx).ifPresent(hint -> {
                reply.currentLeader().setLeaderId(hint.leaderId()).setLeaderEpoch(hint.leaderEpoch());
                if (response.nodeEndpoints().find(hint.leaderId()) == null) {
                    response.nodeEndpoints()
                            .add(new ProduceResponseData.NodeEndpoint()
                                    .setNodeId(hint.leaderId())
                                    .setHost(hint.host())
                                    .setPort(hint.port())
                                    .setRack(hint.rack()));
                }
            });
        }
        return reply;
    }
}
