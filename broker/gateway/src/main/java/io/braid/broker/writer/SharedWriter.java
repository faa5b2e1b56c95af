package io.braid.broker.writer;

import io.braid.broker.access.Caller;
import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.broker.data.WriteResult;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.handler.Futures;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.KeyResult;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.stream.StreamChange;
import io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Combines the concurrent appends and topic creations of a node's clients. It keeps nothing for an idle client or topic, and the
 * callers' own budgets bound the work in flight. Thread-safe; futures complete on the sender's loop.
 */
public final class SharedWriter {
    private static final int DELETE_VERSION = 6;
    private static final int METADATA_VERSION = 12;
    private static final int EPOCH_VERSION = 4;
    private static final long FIRST_LOCK_WAIT_MS = 2;
    private static final long MAX_LOCK_WAIT_MS = 256;

    private final InternalRequests requests;
    private final DataService data;
    private final Supplier<ClusterImage> images;
    private final Supplier<CompletableFuture<OptionalLong>> producerIds;
    private final Map<EventExecutor, AppendQueue> byLoop = new ConcurrentHashMap<>();
    private final ClaimLog claims;
    private final CreationQueue creations;

    /**
     * @param producerIds allocates an unused id, or none if no controller is available
     * @param claimsTopic creates {@link CommandId#CLAIMS_TOPIC} if it is missing
     * @param readers may block on files
     */
    public SharedWriter(
            InternalRequests requests,
            DataService data,
            Supplier<ClusterImage> images,
            Supplier<CompletableFuture<OptionalLong>> producerIds,
            Supplier<CompletableFuture<Errors>> claimsTopic,
            Executor readers) {
        this.claims = new ClaimLog(this, data, images, claimsTopic, readers);
        this.requests = requests;
        this.data = data;
        this.creations = new CreationQueue(requests);
        this.images = images;
        this.producerIds = producerIds;
    }

    /**
     * Stores records at most once, and waits for all in-sync replicas. Concurrent appends have no defined order. After a retriable
     * error or a failed future, the records may have been stored, so only a named producer can retry safely.
     */
    public CompletableFuture<WriteResult> append(Sender from, Append append) {
        Objects.checkIndex(append.partition(), append.topic().partitionCount());
        AppendQueue.Pending pending = new AppendQueue.Pending(from, append, new CompletableFuture<>());
        if (from.loop().inEventLoop()) {
            appends(from).add(pending, true);
        } else {
            from.loop().execute(() -> appends(from).add(pending, true));
        }
        return pending.result();
    }

    /** Like {@link #append(Sender, Append)}, but waits briefly if a transaction holds the key, as an atomic append does for milliseconds. */
    public CompletableFuture<WriteResult> appendWhenUnlocked(Sender from, Append append) {
        return append.dependsOnKeys() ? appendWhenUnlocked(from, append, FIRST_LOCK_WAIT_MS) : append(from, append);
    }

    private CompletableFuture<WriteResult> appendWhenUnlocked(Sender from, Append append, long waitMs) {
        return append(from, append)
                .thenCompose(result -> result.error() != KeyCondition.UNDECIDED || waitMs > MAX_LOCK_WAIT_MS
                        ? CompletableFuture.completedFuture(result)
                        : pause(from, waitMs).thenCompose(paused -> appendWhenUnlocked(from, append, 2 * waitMs)));
    }

    static CompletableFuture<Void> pause(Sender from, long ms) {
        CompletableFuture<Void> elapsed = new CompletableFuture<>();
        var unused = from.loop().schedule(() -> elapsed.complete(null), ms, TimeUnit.MILLISECONDS);
        return elapsed;
    }

    /**
     * Appends to several keys atomically. Must be called on the sender's loop. Fails with the exception of a Kafka error. Only a
     * timeout leaves the outcome unknown.
     *
     * @param id makes a repeated call return the first result
     * @param reader reads the keys that no written partition can check
     */
    public CompletableFuture<KeysAppended> append(
            Sender from,
            List<KeyWrite> keys,
            Optional<CommandId> id,
            Function<KeyQuery, CompletableFuture<KeyResult>> reader) {
        return new AtomicAppend(this, from, keys, id, reader).run();
    }

    /** Like the overload with a reader, but a failed read yields a {@link KeyReadException}. */
    public CompletableFuture<KeysAppended> append(Sender from, List<KeyWrite> keys, Optional<CommandId> id) {
        return append(from, keys, id, new KeyReads(data, from, false)::read);
    }

    /**
     * Stores records unless their partition already knows the id. Must be called on the sender's loop. The append shares no batch.
     */
    public CompletableFuture<WriteResult> appendOnce(Sender from, Append append, CommandId id) {
        return append(from, append, id, OptionalInt.empty());
    }

    /** Asks a partition for a command; see {@link CommandSearch}. */
    CompletableFuture<WriteResult> query(Sender from, TopicImage topic, int partition, CommandId id) {
        return append(from, Append.placeholder(topic, partition, 0).with(StreamChange.QUERY), id, OptionalInt.empty());
    }

    ClaimLog claims() {
        return claims;
    }

    /** Returns the sender of the steps for which the user needs no permission. */
    static Sender asNode(Sender from) {
        Caller user = from.caller();
        return new Sender(
                new Caller(Principal.APPENDING_NODE, user.listener(), user.remoteAddress(), user.clientId()),
                from.loop(),
                pauseMs -> {},
                () -> false);
    }

    static <T, R> CompletableFuture<List<R>> forAll(List<T> items, Function<T, CompletableFuture<R>> step) {
        return Futures.all(items.stream().map(step).toList());
    }

    /** Sends a command's batch, which needs no lane. With an epoch, it belongs to the command's transaction. */
    CompletableFuture<WriteResult> append(Sender from, Append append, CommandId id, OptionalInt epoch) {
        ByteBuffer batch = append.change()
                .batch(id.producerId(), (short) epoch.orElse(0), id.digest(), epoch.isPresent(), append.records());
        Optional<String> transactionalId = epoch.isPresent() ? Optional.of(id.transactionalId()) : Optional.empty();
        return data.append(from, List.of(append.toWrite(batch, transactionalId)))
                .thenApply(results -> results.get(0));
    }

    /** Returns the transaction of a command, which has not begun. */
    CommandTransaction transaction(Sender from, CommandId id) {
        return new CommandTransaction(
                requests,
                from,
                id,
                images.get().topic(Topic.TRANSACTION_STATE_TOPIC_NAME).isPresent());
    }

    /** Creates a topic with one partition. Returns true once this broker's metadata has it, or false if it already exists. */
    CompletableFuture<Boolean> create(Sender from, String name, Map<String, String> configs) {
        CreatableTopic topic =
                new CreatableTopic().setName(name).setNumPartitions(1).setReplicationFactor((short) -1);
        configs.forEach((key, value) -> topic.configs()
                .add(new CreateTopicsRequestData.CreatableTopicConfig()
                        .setName(key)
                        .setValue(value)));
        CreationQueue.Pending pending = new CreationQueue.Pending(from, topic, new CompletableFuture<>());
        creations.add(pending);
        return pending.result()
                .whenCompleteAsync((result, failure) -> {}, from.loop())
                .thenApply(result -> succeeded(result.errorCode(), result.errorMessage(), Errors.TOPIC_ALREADY_EXISTS));
    }

    /** Deletes a topic, and returns whether it existed. Must be called on the sender's loop. */
    CompletableFuture<Boolean> delete(Sender from, String name) {
        DeleteTopicsRequestData request = new DeleteTopicsRequestData()
                .setTimeoutMs(InternalRequests.TIMEOUT_MS)
                .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName(name)));
        return requests.send(from, request, DELETE_VERSION, 0).thenApply(reply -> {
            from.throttle().accept(reply.throttleMs());
            var result = ((DeleteTopicsResponseData) reply.body())
                    .responses()
                    .iterator()
                    .next();
            return succeeded(result.errorCode(), result.errorMessage(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
        });
    }

    /** Returns whether a broker's metadata may have a topic. Must be called on the sender's loop. */
    CompletableFuture<Boolean> isKnownTo(RequestHandler broker, Sender from, Uuid topicId) {
        MetadataRequestData request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestTopic().setName(null).setTopicId(topicId)));
        return requests.send(broker, from, request, METADATA_VERSION, 0)
                .thenApply(reply -> ((MetadataResponseData) reply.body())
                        .topics().stream().anyMatch(topic -> topic.errorCode() != Errors.UNKNOWN_TOPIC_ID.code()));
    }

    /**
     * Replaces the leader's epoch with that of the stream's last batch, so that an election does not change the end position.
     * Must be called on the sender's loop.
     */
    CompletableFuture<StreamResult> withBatchEpoch(Sender from, StreamResult result) {
        if (result.epoch() <= 0 || result.status().endOffset() <= 0) {
            return CompletableFuture.completedFuture(result);
        }
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        request.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic(result.topic().name())
                        .setPartitions(List.of(new OffsetForLeaderPartition().setLeaderEpoch(result.epoch() - 1))));
        return requests.send(from, request, EPOCH_VERSION, 0).thenApply(reply -> {
            var earlier = ((OffsetForLeaderEpochResponseData) reply.body())
                    .topics()
                    .iterator()
                    .next()
                    .partitions()
                    .get(0);
            return earlier.endOffset() >= result.status().endOffset()
                    ? new StreamResult(result.topic(), result.status(), earlier.leaderEpoch())
                    : result;
        });
    }

    private static boolean succeeded(short errorCode, String message, Errors tolerated) {
        Errors error = Errors.forCode(errorCode);
        if (error != Errors.NONE && error != tolerated) {
            throw error.exception(message);
        }
        return error == Errors.NONE;
    }

    private AppendQueue appends(Sender from) {
        return byLoop.computeIfAbsent(from.loop(), loop -> new AppendQueue(loop, data, images, producerIds));
    }
}
