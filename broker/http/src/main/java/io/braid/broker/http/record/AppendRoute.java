package io.braid.broker.http.record;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Permission;
import io.braid.broker.http.api.ProducerHeaders;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.record.format.RecordEncoder;
import io.braid.broker.http.record.format.RecordSchemas;
import io.braid.broker.http.record.write.AppendItem;
import io.braid.broker.http.record.write.AtomicWriting;
import io.braid.broker.http.record.write.IdempotencyKey;
import io.braid.broker.http.record.write.KeyAppend;
import io.braid.broker.http.record.write.RecordBodies;
import io.braid.broker.http.record.write.RecordParser;
import io.braid.broker.token.TokenScope;
import io.braid.broker.writer.KeyWrite;
import io.braid.broker.writer.SharedWriter;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.text.KeyText;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Serves {@code POST /v1/append}, which appends to several keys atomically. Thread-safe. */
record AppendRoute(Cluster cluster, RecordSchemas schemas, RecordBodies bodies, SharedWriter writer) {
    private static final String PATH = "/v1/append";
    private static final RecordParser.Encoder AS_SENT = (part, json, headers, path) -> json;

    Route route() {
        return new Route("POST", PATH, RecordEncoder.PARAMETERS, this::append, query -> true)
                .needs(Permission.APPEND)
                .withIdempotency();
    }

    private CompletableFuture<Response> append(Call call) {
        IdempotencyKey.requireLevel(cluster, PATH);
        if (!call.preconditions().isEmpty()
                || ProducerHeaders.parse(call.request()::header).isPresent()) {
            throw HttpError.invalid(
                    PATH + " does not support If-Match, If-None-Match or Producer-Id; use ifVersion, ifExists and "
                            + Route.IDEMPOTENCY_KEY);
        }
        if (!cluster.authorizer().quietly().allowsOnSome(call.caller(), AclOperation.WRITE, ResourceType.TOPIC)) {
            throw HttpError.of(Errors.TOPIC_AUTHORIZATION_FAILED, "no WRITE permission on any topic");
        }
        Optional<IdempotencyKey> id = IdempotencyKey.of(call, cluster);
        RecordParser.Encoder first = id.map(key -> key.observe(AS_SENT)).orElse(AS_SENT);
        return call.content()
                .get()
                .thenCompose(body -> parse(call, body, index -> first).thenCompose(sent -> {
                    sent.forEach(item -> authorize(call, item));
                    ClusterImage image = cluster.image();
                    return sent.stream().allMatch(item -> RecordBodies.isLight(call.withTopic(item.topic()), image))
                            ? write(call, id, sent, sent)
                            : call.client()
                                    .offLoop(() -> encode(call, body, sent)
                                            .thenCompose(encoded -> write(call, id, sent, encoded)));
                }));
    }

    private CompletableFuture<List<AppendItem>> parse(
            Call call, ByteArrayInputStream body, IntFunction<RecordParser.Encoder> encoders) {
        body.reset();
        long nowMs = call.client().runtime().wallMs();
        return bodies.parse(
                call, body, () -> withinLimit(RecordParser.parseAppends(body, nowMs, encoders)), AppendItem::heldBytes);
    }

    private static List<AppendItem> withinLimit(List<AppendItem> items) {
        long keyBytes = items.stream()
                .mapToLong(item -> (long) item.key().length * item.records().size())
                .sum();
        if (keyBytes > HttpLimits.MAX_BODY_BYTES) {
            throw HttpError.of(
                    Errors.MESSAGE_TOO_LARGE,
                    "the keys of all records have " + keyBytes + " bytes, but the limit is " + HttpLimits.MAX_BODY_BYTES
                            + "; use shorter keys or fewer records");
        }
        return items;
    }

    private void authorize(Call call, AppendItem item) {
        boolean writes = !item.records().isEmpty();
        call.client()
                .requireScope(
                        writes ? TokenScope.Operation.WRITE : TokenScope.Operation.READ, item.topic(), item.key());
        cluster.authorize(call, writes ? AclOperation.WRITE : AclOperation.READ, item.topic());
    }

    /** Parses the body again, because an element can name its topic after its records. */
    private CompletableFuture<List<AppendItem>> encode(Call call, ByteArrayInputStream body, List<AppendItem> sent) {
        List<String> topics = sent.stream().map(AppendItem::topic).distinct().toList();
        topics.forEach(topic -> cluster.topic(call.withTopic(topic))); // also loads a topic that is on disk
        return RecordEncoder.of(call, topics, schemas)
                .thenCompose(encoders -> parse(
                        call,
                        body,
                        index -> encoders.get(topics.indexOf(sent.get(index).topic()))::encode));
    }

    private CompletableFuture<Response> write(
            Call call, Optional<IdempotencyKey> id, List<AppendItem> sent, List<AppendItem> encoded) {
        Map<String, TopicImage> topics = new HashMap<>();
        Set<List<Object>> seen = new HashSet<>();
        List<KeyWrite> keys = new ArrayList<>(encoded.size());
        for (AppendItem item : encoded) {
            AppendItem original = sent.get(keys.size());
            if (!seen.add(List.of(item.topic(), ByteBuffer.wrap(item.key())))) {
                throw HttpError.invalid("appends[" + keys.size() + "] repeats key " + KeyText.quote(original.key())
                        + " of topic " + item.topic() + "; put all records of a key in one element");
            }
            TopicImage topic = topics.computeIfAbsent(item.topic(), name -> cluster.topic(call.withTopic(name)));
            KeyWrite key = item.toWrite(topic, cluster.hasKeyIndex(topic));
            if (key.isConditional()) {
                KeyAppend.requireVersions(topic, key.indexed());
            }
            if (!item.records().isEmpty()) {
                id.ifPresent(digest -> digest.addKey(
                        item.topic(), original.key(), item.records().size()));
            }
            keys.add(key);
        }
        AtomicWriting writing = new AtomicWriting(
                call,
                writer,
                keys,
                id.map(IdempotencyKey::finish),
                id.filter(IdempotencyKey::hasTimestamps).isPresent());
        return writing.writeAll(sent);
    }
}
