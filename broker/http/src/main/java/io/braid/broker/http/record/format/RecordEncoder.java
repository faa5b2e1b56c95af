package io.braid.broker.http.record.format;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.handler.Futures;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.schema.Encoded;
import io.braid.broker.schema.SchemaEncoder;
import io.braid.broker.schema.SchemaException;
import io.braid.broker.schema.SchemaSelector;
import io.braid.broker.schema.registry.RegistryException;
import io.braid.broker.schema.registry.SubjectAccess;
import io.braid.broker.schema.registry.Subjects;
import io.braid.image.ClusterImage;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;

/** Encodes the keys and values of one request with built-in schemas. Used by one thread at a time. */
public final class RecordEncoder {
    public static final Set<String> PARAMETERS = Set.of("keySchema", "valueSchema", "keyMessage", "valueMessage");

    /** Each payload has a bounded cost, but a request can hold thousands of them. */
    private static final int MAX_SECONDS = 5;

    private final Call call;
    private final RecordSchemas schemas;
    /** The parts whose schema the topic selects, not the request. */
    private final Set<RecordPart> implicit = EnumSet.noneOf(RecordPart.class);

    private final Map<RecordPart, SchemaEncoder> encoders = new EnumMap<>(RecordPart.class);
    private Cost cost = new Cost();

    private static final class Cost {
        long encodedBytes;
        long spentNs;
    }

    private RecordEncoder(Call call, RecordSchemas schemas) {
        this.call = call;
        this.schemas = schemas;
    }

    /** Resolves the schemas. Catches up before it reports a missing one, which may have just been registered. */
    public static CompletableFuture<RecordEncoder> of(Call call, RecordSchemas schemas) {
        try {
            return CompletableFuture.completedFuture(resolve(call, schemas));
        } catch (HttpError e) {
            if (!e.status().equals(HttpResponseStatus.NOT_FOUND)) {
                throw e;
            }
            return schemas.registry()
                    .catchUp()
                    .handleAsync(
                            (table, failure) -> resolve(call, schemas),
                            call.client().executor());
        }
    }

    /** Resolves the schemas of several topics. Their encoders share the limits of the request. */
    public static CompletableFuture<List<RecordEncoder>> of(Call call, List<String> topics, RecordSchemas schemas) {
        return Futures.all(topics.stream()
                        .map(topic -> of(call.withTopic(topic), schemas))
                        .toList())
                .thenApply(encoders -> {
                    encoders.forEach(encoder -> encoder.cost = encoders.get(0).cost);
                    return encoders;
                });
    }

    /** Returns whether the request or its topic selects a schema for keys or for values. */
    public static boolean encodes(Call call, ClusterImage image, RecordPart part) {
        boolean key = part == RecordPart.KEY;
        return call.query().text(key ? "keySchema" : "valueSchema").isPresent()
                || call.query().text(key ? "keyMessage" : "valueMessage").isPresent()
                || (image.schemas().bytes() > 0
                        && RecordSchemas.requiredId(image, call.path("topic"), part)
                                .isPresent());
    }

    private static RecordEncoder resolve(Call call, RecordSchemas schemas) {
        RecordEncoder encoder = new RecordEncoder(call, schemas);
        for (RecordPart part : RecordPart.values()) {
            try {
                if (encodes(call, schemas.cluster().image(), part)) {
                    encoder.add(part);
                }
            } catch (IllegalArgumentException | SchemaException e) {
                throw HttpError.invalid(part.label() + "Schema: " + e.getMessage());
            } catch (RegistryException e) {
                throw e.code() == RegistryException.DENIED
                        ? HttpError.of(Errors.TOPIC_AUTHORIZATION_FAILED, e.getMessage())
                        : new HttpError(
                                HttpResponseStatus.NOT_FOUND,
                                "SCHEMA_NOT_FOUND",
                                part.label() + "Schema: " + e.getMessage());
            }
        }
        return encoder;
    }

    private void add(RecordPart part) throws SchemaException {
        ClusterImage image = schemas.cluster().image();
        String topic = call.path("topic");
        Optional<String> message = call.query().text(part.label() + "Message");
        Optional<String> choice = call.query().text(part.label() + "Schema").or(() -> message.map(name -> "latest"));
        Optional<Integer> id = choice.isEmpty()
                ? RecordSchemas.requiredId(image, topic, part)
                : SchemaSelector.parse(choice.get())
                        .map(selector ->
                                idOf(selector, part.defaultSubject(topic), image, schemas.access(call, image)));
        if (choice.isEmpty()) {
            implicit.add(part);
        }
        if (id.isPresent()) {
            encoders.put(
                    part,
                    new SchemaEncoder(id.get(), schemas.registry().parsed().get(image.schemas(), id.get()), message));
        }
    }

    private static int idOf(SchemaSelector selector, String topicSubject, ClusterImage image, SubjectAccess access) {
        if (selector.id() == 0) {
            String name = selector.subject().orElse(topicSubject);
            String subject = selector.version() == Subjects.LATEST
                    ? Subjects.resolve(image, name)
                    : Subjects.resolveUnlessStored(image, name);
            access.requireRead(subject, List.of());
            return Subjects.select(Subjects.existingVersions(image.schemas(), subject, false), selector.version())
                    .id();
        }
        if (image.schemas().byId(selector.id()).isEmpty()) {
            throw new RegistryException(RegistryException.SCHEMA_NOT_FOUND, "Schema " + selector.id() + " not found.");
        }
        access.requireReadSchema(selector.id());
        return selector.id();
    }

    /** Falls back to earlier versions if the request names no schema, so that a new version does not stop running clients. */
    private byte[] encodeWithAnyVersion(RecordPart part, byte[] json, long startNs) throws SchemaException {
        try {
            return encoders.get(part).encode(json);
        } catch (SchemaException latest) {
            ClusterImage image = schemas.cluster().image();
            List<Integer> earlier =
                    implicit.contains(part) ? RecordSchemas.earlierIds(image, call.path("topic"), part) : List.of();
            for (int id : earlier) {
                checkLimits(cost.spentNs + call.client().runtime().nowNs() - startNs);
                try {
                    return new SchemaEncoder(id, schemas.registry().parsed().get(image.schemas(), id), Optional.empty())
                            .encode(json);
                } catch (SchemaException e) {
                    latest.addSuppressed(e);
                }
            }
            throw latest;
        }
    }

    private void checkLimits(long totalNs) {
        if (cost.encodedBytes > HttpLimits.MAX_BODY_BYTES || totalNs > TimeUnit.SECONDS.toNanos(MAX_SECONDS)) {
            throw HttpError.of(
                    Errors.MESSAGE_TOO_LARGE,
                    String.format(
                            Locale.ROOT,
                            "encoding the records needs more than %d bytes or %d s; send fewer in one request",
                            HttpLimits.MAX_BODY_BYTES,
                            MAX_SECONDS));
        }
    }

    /** Encodes a key or value, unless a header names its schema. {@code path} names the record in errors. */
    public byte[] encode(RecordPart part, byte[] json, List<Header> headers, String path) {
        SchemaEncoder encoder = encoders.get(part);
        if (encoder == null
                || json == null
                || headers.stream().map(Header::key).anyMatch(Encoded.headerOf(part)::equals)) {
            return json;
        }
        long startNs = call.client().runtime().nowNs();
        try {
            byte[] encoded = encodeWithAnyVersion(part, json, startNs);
            cost.encodedBytes += encoded.length; // default values can make the result larger than the JSON
            cost.spentNs += call.client().runtime().nowNs() - startNs;
            checkLimits(cost.spentNs);
            return encoded;
        } catch (SchemaException e) {
            throw HttpError.of(
                    Errors.INVALID_RECORD,
                    path + part.label() + " does not match schema " + encoder.id() + ": " + e.getMessage());
        }
    }
}
