package io.braid.broker.writer;

import io.braid.broker.access.Authorizer;
import io.braid.broker.data.Sender;
import io.braid.broker.handler.MetadataSource;
import io.braid.image.ClusterImage;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.stream.StreamChange;
import io.braid.protocol.stream.StreamStatus;
import io.braid.protocol.stream.StreamStatus.Outcome;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The operations on streams. A stream is a topic with one partition, whose leader decides every append, so this class keeps nothing about it.
 * Call each method on the sender's loop. Futures complete there, and fail with Kafka's exceptions.
 */
public final class StreamStore {
    private static final int MAX_CREATE_ATTEMPTS = 4;
    private static final long DELETION_WAIT_MS = 10_000;
    private static final long DELETION_POLL_MS = 10;

    /** The protocol's clients send a batch only once it exceeds 1 MiB, which is Kafka's default limit. */
    private static final String DEFAULT_MAX_MESSAGE_BYTES = Integer.toString(4 << 20);

    private final SharedWriter writer;
    private final MetadataSource metadata;
    private final Authorizer authorizer;
    private final Executor topicReaders;
    private final Node node;
    private final Map<EventExecutor, TopicLookups> lookups = new ConcurrentHashMap<>();

    /** The services of the node that are outside this module. Thread-safe. */
    public interface Node {

        /** Deletes the topic of an expired stream, which needs no permission. */
        CompletableFuture<?> deleteExpired(TopicImage topic);

        /** Returns whether an operator has configured the batch size for a topic name. */
        boolean hasSizeLimit(String topic);

        /** Returns why a new topic could not keep its records for a lifetime, if it could not. */
        Optional<String> expiresBefore(String topic, Map<String, String> configs, long lifetimeMs);

        /** Returns a handler that forwards requests to one broker. */
        RequestHandler broker(int id);
    }

    public StreamStore(
            SharedWriter writer, MetadataSource metadata, Authorizer authorizer, Executor topicReaders, Node node) {
        this.writer = writer;
        this.metadata = metadata;
        this.authorizer = authorizer;
        this.topicReaders = topicReaders;
        this.node = node;
    }

    /** Returns a stream's topic, even if another node has only just created it. Checks neither permissions nor expiry. */
    public CompletableFuture<Optional<TopicImage>> find(Sender from, String name) {
        return lookUp(from, name)
                .thenCompose(
                        topic -> topic.isPresent() ? CompletableFuture.completedFuture(topic) : findLatest(from, name));
    }

    /** Like {@link #find}, but always catches up with the controller first. */
    public CompletableFuture<Optional<TopicImage>> findLatest(Sender from, String name) {
        return metadata.catchUp()
                .thenComposeAsync(
                        current -> {
                            if (!current) {
                                throw Errors.BROKER_NOT_AVAILABLE.exception(
                                        "no controller confirmed whether topic " + name + " exists; retry later");
                            }
                            return lookUp(from, name);
                        },
                        from.loop());
    }

    private CompletableFuture<Optional<TopicImage>> lookUp(Sender from, String name) {
        ClusterImage image = metadata.image();
        CompletableFuture<Optional<TopicImage>> topic = image.isTopicInMemory(name)
                ? CompletableFuture.completedFuture(image.topic(name))
                : lookups.computeIfAbsent(from.loop(), loop -> new TopicLookups(loop, topicReaders))
                        .add(image, name);
        return topic.thenApply(StreamStore::requireStream);
    }

    private static Optional<TopicImage> requireStream(Optional<TopicImage> found) {
        if (found.isPresent()
                && (found.get().partitionCount() > 1 || !found.get().storesUserRecords())) {
            throw Errors.INVALID_TOPIC_EXCEPTION.exception(
                    "topic " + found.get().name()
                            + " is not a stream, because it is a view, is internal or has several partitions; use /v1/topics instead");
        }
        return found;
    }

    /**
     * Creates a stream, or returns the existing one as a {@code DUPLICATE}, regardless of its settings. A retry completes a creation
     * that failed before its values were stored.
     */
    public CompletableFuture<StreamResult> create(
            Sender from,
            String name,
            String contentType,
            OptionalLong ttlSeconds,
            OptionalLong expiresAtMs,
            List<byte[]> values,
            boolean closed) {
        boolean appends = closed || expiresAtMs.isPresent() || !values.isEmpty();
        AclOperation needed = appends ? AclOperation.WRITE : AclOperation.DESCRIBE;
        if (!authorizer.allowsOnTopic(from.caller(), needed, name)) {
            return denied(needed, name);
        }
        StreamSettings settings = new StreamSettings(contentType, ttlSeconds, expiresAtMs.isPresent(), appends);
        long expiryMs = expiresAtMs.isPresent() ? Math.max(0, expiresAtMs.getAsLong()) : -1;
        StreamChange initial = StreamChange.initial(expiryMs, closed);
        return lookUp(from, name)
                .thenCompose(known -> create(
                        from, new Creation(name, settings, expiryMs, initial, values), known, MAX_CREATE_ATTEMPTS));
    }

    private record Creation(
            String name, StreamSettings settings, long expiresAtMs, StreamChange initial, List<byte[]> values) {}

    private CompletableFuture<StreamResult> create(
            Sender from, Creation creation, Optional<TopicImage> known, int attemptsLeft) {
        String name = creation.name();
        CompletableFuture<StreamResult> attempt = known.isPresent()
                ? initialize(from, known.get(), creation, false)
                : writer.create(from, name, configsOf(creation))
                        .thenCompose(
                                created -> withStream(from, name, topic -> initialize(from, topic, creation, created)));
        return attempt.thenCompose(result -> {
            if (result.outcome() != Outcome.NOT_FOUND) {
                return CompletableFuture.completedFuture(result);
            }
            if (attemptsLeft == 1) {
                throw Errors.BROKER_NOT_AVAILABLE.exception("topic " + name + " is being deleted; retry later");
            }
            CompletableFuture<?> deleted =
                    result.topic() == null ? metadata.catchUp() : node.deleteExpired(result.topic());
            return deleted.thenComposeAsync(
                    done -> create(from, creation, Optional.empty(), attemptsLeft - 1), from.loop());
        });
    }

    private Map<String, String> configsOf(Creation creation) {
        Map<String, String> configs = creation.settings().toConfigs();
        if (!node.hasSizeLimit(creation.name())) {
            configs.put(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, DEFAULT_MAX_MESSAGE_BYTES);
        }
        if (creation.settings().hasExpiryTime()) { // CreateTopics checks a time to live.
            long lifetimeMs = creation.expiresAtMs() - metadata.runtime().wallMs();
            node.expiresBefore(creation.name(), configs, lifetimeMs).ifPresent(reason -> {
                throw Errors.INVALID_CONFIG.exception("the time until the stream expires " + reason);
            });
        }
        return configs;
    }

    private CompletableFuture<StreamResult> initialize(
            Sender from, TopicImage topic, Creation creation, boolean created) {
        StreamSettings settings = StreamSettings.of(topic);
        if (creation.settings().hasInitialAppend() && settings.equals(creation.settings())) {
            return send(from, topic, creation.values(), creation.initial());
        }
        if (created && !settings.expires() && settings.equals(creation.settings())) {
            return CompletableFuture.completedFuture(
                    new StreamResult(topic, StreamStatus.stored(StreamChange.NONE, 0), -1));
        }
        return send(from, topic, List.of(), StreamChange.QUERY)
                .thenApply(result ->
                        created && settings.equals(creation.settings()) ? result : result.as(Outcome.DUPLICATE));
    }

    /**
     * Appends one record per value, atomically with the change.
     *
     * @param contentType null to accept any
     * @param values may be empty only if the change closes the stream
     */
    public CompletableFuture<StreamResult> append(
            Sender from, String name, String contentType, List<byte[]> values, StreamChange change) {
        if (!authorizer.allowsOnTopic(from.caller(), AclOperation.WRITE, name)) {
            return denied(AclOperation.WRITE, name);
        }
        return withStream(
                from,
                name,
                topic -> contentType == null || StreamSettings.of(topic).accepts(contentType)
                        ? send(from, topic, values, change)
                        : send(from, topic, List.of(), StreamChange.QUERY)
                                .thenApply(result -> result.as(
                                        result.status().closed() ? Outcome.CLOSED : Outcome.WRONG_CONTENT_TYPE)));
    }

    /** Returns a stream's committed status. With {@code touch}, it also restarts the time to live. */
    public CompletableFuture<StreamResult> describe(Sender from, String name, boolean touch) {
        return authorizer.allowsOnTopic(from.caller(), AclOperation.READ, name)
                ? withStream(
                        from,
                        name,
                        topic -> send(from, topic, List.of(), touch ? StreamChange.TOUCH : StreamChange.QUERY))
                : denied(AclOperation.READ, name);
    }

    /** Deletes a stream, and returns whether its topic existed. */
    public CompletableFuture<Boolean> delete(Sender from, String name) {
        return authorizer.allowsOnTopic(from.caller(), AclOperation.DELETE, name)
                ? find(from, name)
                        .thenCompose(topic -> topic.isPresent()
                                ? writer.delete(from, name)
                                        .thenCompose(existed -> awaitLeader(from, topic.get(), existed))
                                : CompletableFuture.completedFuture(false))
                : denied(AclOperation.DELETE, name);
    }

    /** Waits until the leader knows of a deletion. No node can serve the stream after that. A timeout fails the request. */
    private CompletableFuture<Boolean> awaitLeader(Sender from, TopicImage deleted, boolean result) {
        CompletableFuture<Boolean> done =
                metadata.runtime().completeOnTimeout(new CompletableFuture<>(), false, DELETION_WAIT_MS);
        pollLeader(from, deleted, done);
        return done.thenApplyAsync(
                inTime -> {
                    if (!inTime) {
                        throw Errors.BROKER_NOT_AVAILABLE.exception("topic " + deleted.name()
                                + " is deleted, but its leader has not confirmed that and may still accept appends");
                    }
                    return result;
                },
                from.loop());
    }

    private void pollLeader(Sender from, TopicImage deleted, CompletableFuture<Boolean> done) {
        int leader = metadata.image()
                .shard(deleted.shardOf(0))
                .map(ShardImage::leader)
                .orElse(ShardImage.NO_LEADER);
        if (leader == ShardImage.NO_LEADER || done.isDone()) {
            done.complete(true);
            return;
        }
        var unused = writer.isKnownTo(node.broker(leader), from, deleted.id()).whenComplete((known, failure) -> {
            // A leader that this node cannot reach may still serve other clients.
            if (failure != null || known) {
                var unusedTimer = from.loop()
                        .schedule(() -> pollLeader(from, deleted, done), DELETION_POLL_MS, TimeUnit.MILLISECONDS);
            } else {
                done.complete(true);
            }
        });
    }

    /** Runs the action again if its topic was deleted, because another node may already have re-created the stream. */
    private CompletableFuture<StreamResult> withStream(
            Sender from, String name, Function<TopicImage, CompletableFuture<StreamResult>> action) {
        return find(from, name)
                .thenCompose(topic -> run(action, topic)
                        .thenCompose(result -> topic.isPresent() && result.topic() == null
                                ? findLatest(from, name)
                                        .thenCompose(latest -> run(
                                                action,
                                                latest.filter(other -> !other.id()
                                                        .equals(topic.get().id()))))
                                : CompletableFuture.completedFuture(result)));
    }

    private static CompletableFuture<StreamResult> run(
            Function<TopicImage, CompletableFuture<StreamResult>> action, Optional<TopicImage> topic) {
        return topic.isPresent()
                ? action.apply(topic.get())
                : CompletableFuture.completedFuture(StreamResult.NOT_FOUND);
    }

    private CompletableFuture<StreamResult> send(
            Sender from, TopicImage topic, List<byte[]> values, StreamChange change) {
        long nowMs = metadata.runtime().wallMs();
        List<SimpleRecord> records = new ArrayList<>(values.size());
        for (byte[] value : values.isEmpty() ? List.of(new byte[0]) : values) {
            records.add(new SimpleRecord(nowMs, value));
        }
        Append append =
                Append.of(topic, 0, records).with(values.isEmpty() ? change.with(StreamChange.NO_MESSAGES) : change);
        // An open stream continues after a marker, and a closed one ends before it.
        int offsets = change.has(StreamChange.CLOSES) ? values.size() : records.size();
        return writer.append(from, append).thenCompose(response -> {
            Optional<StreamStatus> status = response.stream();
            Errors error = response.error();
            if (status.filter(found -> found.closed() && found.expiresAtMs() < 0)
                            .isPresent()
                    && StreamSettings.of(topic).hasExpiryTime()) {
                throw Errors.POLICY_VIOLATION.exception(
                        "the stream has lost its expiry time; read its data at /v1/topics/" + topic.name()
                                + "/records, and delete it");
            }
            if (status.isPresent() || error == Errors.NONE) {
                StreamResult result = new StreamResult(
                        topic,
                        status.orElseGet(() -> StreamStatus.stored(change, response.baseOffset() + offsets)),
                        response.leaderEpoch());
                return status.isPresent()
                        ? writer.withBatchEpoch(from, result)
                        : CompletableFuture.completedFuture(result);
            }
            if (error == Errors.UNKNOWN_TOPIC_ID || error == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                return CompletableFuture.completedFuture(StreamResult.NOT_FOUND);
            }
            throw error.exception(response.message());
        });
    }

    private static <T> CompletableFuture<T> denied(AclOperation operation, String name) {
        return CompletableFuture.failedFuture(
                Errors.TOPIC_AUTHORIZATION_FAILED.exception("no " + operation + " permission on topic " + name));
    }
}
