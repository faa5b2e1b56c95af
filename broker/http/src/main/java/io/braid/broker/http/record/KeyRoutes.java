package io.braid.broker.http.record;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Permission;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.record.format.RecordDecoder;
import io.braid.broker.http.record.format.RecordDisplay;
import io.braid.broker.http.record.format.RecordEncoder;
import io.braid.broker.http.record.format.RecordSchemas;
import io.braid.broker.http.record.read.KeySource;
import io.braid.broker.http.record.write.AtomicWriting;
import io.braid.broker.http.record.write.IdempotencyKey;
import io.braid.broker.http.record.write.KeyAppend;
import io.braid.broker.http.record.write.NewRecord;
import io.braid.broker.http.record.write.RecordBodies;
import io.braid.broker.http.record.write.RecordParser;
import io.braid.broker.http.record.write.RecordWriting;
import io.braid.broker.token.TokenScope.Operation;
import io.braid.broker.writer.KeyWrite;
import io.braid.broker.writer.SharedWriter;
import io.braid.controller.MetadataVersion;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.limit.ConcurrencyLimiter;
import io.braid.protocol.records.CommandId;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * The routes that read and append by key. A path cannot carry every key, so each route with a key in its path has a twin
 * with the key in its body. Thread-safe.
 *
 * @param readings limits the reads that are not small
 */
record KeyRoutes(
        Cluster cluster, RecordSchemas schemas, RecordBodies bodies, SharedWriter writer, ConcurrencyLimiter readings) {
    private static final String TOPIC = "/v1/topics/{topic}";

    List<Route> routes() {
        Set<String> history = displayAnd("keySchema", "keyMessage", "from", "direction", "limit");
        return List.of(
                new Route(
                                "GET",
                                TOPIC + "/keys",
                                displayAnd("prefix", "after", "limit", "latest"),
                                this::list,
                                query -> true)
                        .needs(Permission.LIST_KEYS),
                new Route(
                                "GET",
                                TOPIC + "/headers/{name}/{value}",
                                displayAnd("from", "direction", "limit", "partition"),
                                this::byHeader,
                                query -> true)
                        .needs(Permission.READ_TOPIC),
                new Route("GET", TOPIC + "/keys/{key}", history, this::historyOfPath, query -> true)
                        .needs(Permission.READ_TOPIC),
                new Route("POST", TOPIC + "/history", history, this::historyOfBody).needs(Permission.READ_KEYS),
                new Route("POST", TOPIC + "/latest", displayAnd("keySchema", "keyMessage"), this::latest)
                        .needs(Permission.READ_KEYS),
                new Route("POST", TOPIC + "/keys/{key}", RecordEncoder.PARAMETERS, this::append, query -> true)
                        .needs(Permission.WRITE_TOPIC)
                        .withIdempotency(),
                new Route("POST", TOPIC + "/keys", RecordEncoder.PARAMETERS, this::append, query -> true)
                        .needs(Permission.WRITE_KEYS)
                        .withIdempotency(),
                new AppendRoute(cluster, schemas, bodies, writer).route(),
                new IdSearchRoute(cluster, writer).route());
    }

    /** Returns the parameters that format records, and some others. */
    private static Set<String> displayAnd(String... others) {
        Set<String> all =
                new HashSet<>(List.of("as", RecordDisplay.KEY_AS, RecordDisplay.PAYLOAD, RecordDecoder.PARAMETER));
        all.addAll(List.of(others));
        return all;
    }

    private CompletableFuture<Response> list(Call call) {
        return cluster.withTopic(call, topic -> reading(call, topic).list());
    }

    private CompletableFuture<Response> byHeader(Call call) {
        return cluster.withTopic(call, topic -> reading(call, topic).byHeader(call.path("name"), call.value()));
    }

    private CompletableFuture<Response> historyOfPath(Call call) {
        if (call.request().header(HttpHeaderNames.ACCEPT).orElse("").equals("text/event-stream")) {
            throw new HttpError(
                    HttpResponseStatus.NOT_ACCEPTABLE,
                    "NOT_ACCEPTABLE",
                    "a history is not available as text/event-stream; follow the key at /v1/topics/"
                            + call.path("topic") + "/records?key=KEY&exactKey=true&from=CURSOR");
        }
        return cluster.withTopic(call, topic -> {
            KeyReading reading = reading(call, topic);
            byte[] key = call.key().orElseThrow();
            return RecordEncoder.encodes(call, cluster.image(), RecordPart.KEY)
                    ? call.client()
                            .offLoop(() -> RecordEncoder.of(call, schemas))
                            .thenCompose(encoder -> reading.history(encoder.encode(RecordPart.KEY, key, List.of(), "")))
                    : reading.history(key);
        });
    }

    private CompletableFuture<Response> historyOfBody(Call call) {
        KeyReading reading = reading(call, cluster.topic(call));
        return parse(call, (body, encoder) -> List.of(RecordParser.parseKey(body, encoder::encode)))
                .thenCompose(keys -> reading.history(keys.get(0)));
    }

    private CompletableFuture<Response> latest(Call call) {
        KeyReading reading = reading(call, cluster.topic(call));
        return parse(
                        call,
                        (body, encoder) -> RecordParser.parseKeys(body, HttpLimits.MAX_PAGE_ELEMENTS, encoder::encode))
                .thenCompose(reading::latest);
    }

    private CompletableFuture<List<byte[]>> parse(
            Call call, BiFunction<InputStream, RecordEncoder, List<byte[]>> parser) {
        cluster.authorize(call, AclOperation.READ, call.path("topic"));
        return bodies.parse(call, parser, key -> key.length).thenApply(keys -> {
            keys.forEach(key -> call.client().requireScope(Operation.READ, call.path("topic"), key));
            return keys;
        });
    }

    private KeyReading reading(Call call, TopicImage topic) {
        return new KeyReading(
                call,
                topic,
                RecordDecoder.of(call, schemas),
                readings,
                cluster.image().erasures().lastOfKeys(topic));
    }

    private CompletableFuture<Response> append(Call call) {
        cluster.authorize(call, AclOperation.WRITE, call.path("topic"));
        Optional<IdempotencyKey> id = IdempotencyKey.of(call, cluster);
        return bodies.parse(call, (body, encoder) -> withOneKey(call, body, encoder, id), NewRecord::heldBytes)
                .thenCompose(records -> {
                    TopicImage topic = cluster.topic(call);
                    return new KeyAppend(
                                    new KeySource(call),
                                    topic,
                                    keyOf(records.get(0)),
                                    call.preconditions(),
                                    cluster.image().metadataVersion() >= MetadataVersion.ANY_KEY_RECORD,
                                    id.isPresent()
                                            ? command(call, topic, records, id.get())
                                            : version -> RecordWriting.ofKey(
                                                    RecordWriting.Origin.of(call, writer), topic, records, version))
                            .write(cluster.hasKeyIndex(topic));
                });
    }

    private Function<Optional<KeyVersion>, KeyAppend.Writing> command(
            Call call, TopicImage topic, List<NewRecord> records, IdempotencyKey id) {
        byte[] key = keyOf(records.get(0));
        OptionalInt partition = records.get(0).partition();
        if (records.stream().anyMatch(one -> !one.partition().equals(partition))) {
            throw HttpError.invalid("the records of a key name different partitions; omit partition");
        }
        partition.ifPresent(named -> Cluster.checkPartition(named, topic));
        id.addKey(topic.name(), key, records.size());
        Optional<CommandId> command = Optional.of(id.finish());
        List<SimpleRecord> given = records.stream().map(NewRecord::record).toList();
        return version -> new AtomicWriting(
                call,
                writer,
                List.of(new KeyWrite(
                        topic, cluster.hasKeyIndex(topic), key, partition, version, Optional.empty(), given)),
                command,
                id.hasTimestamps());
    }

    /** Parses the records, and gives those without a key the key in the path. */
    private static List<NewRecord> withOneKey(
            Call call, InputStream body, RecordEncoder encoder, Optional<IdempotencyKey> id) {
        List<NewRecord> given = RecordParser.parse(
                body,
                call.client().runtime().wallMs(),
                id.isPresent() ? id.get().observe(encoder::encode) : encoder::encode);
        byte[] key = call.key()
                .map(bytes -> encoder.encode(RecordPart.KEY, bytes, List.of(), ""))
                .orElseGet(() -> keyOf(given.get(0)));
        if (key == null) {
            throw HttpError.invalid("key is missing; give each record a key, or put the key in the path");
        }
        call.client().requireScope(Operation.WRITE, call.path("topic"), key);
        List<NewRecord> records = new ArrayList<>(given.size());
        for (NewRecord one : given) {
            byte[] own = keyOf(one);
            if (!Arrays.equals(own, key) && (own != null || call.key().isEmpty())) {
                throw HttpError.invalid("record " + records.size() + " has another key than "
                        + (call.key().isPresent() ? "the path" : "record 0")
                        + "; to write several keys, post to /v1/topics/" + call.path("topic") + "/records");
            }
            records.add(one.withKey(key));
        }
        return records;
    }

    private static byte[] keyOf(NewRecord record) {
        return Utils.toNullableArray(record.record().key());
    }
}
