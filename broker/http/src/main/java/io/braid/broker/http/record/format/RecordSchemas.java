package io.braid.broker.http.record.format;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.config.value.SchemaValidation;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.Route;
import io.braid.broker.schema.SchemaDecoder;
import io.braid.broker.schema.SchemaFormat;
import io.braid.broker.schema.registry.Registry;
import io.braid.broker.schema.registry.SubjectAccess;
import io.braid.broker.schema.registry.Subjects;
import io.braid.broker.schema.remote.RestrictedDecoder;
import io.braid.broker.schema.remote.SchemaRegistry;
import io.braid.image.ClusterImage;
import io.braid.image.SchemaSubject;
import io.braid.image.SchemaVersion;
import io.braid.image.StoredSchema;
import io.braid.image.config.Configs;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Selects the schemas that encode and decode records. Thread-safe.
 *
 * @param external the registry that decodes instead of the built-in one
 */
public record RecordSchemas(Cluster cluster, Registry registry, Optional<SchemaRegistry> external) {

    /** Returns the route from which the command line gets a topic's {@link #requiredId required ids}. */
    public Route requiredIdsRoute() {
        return Route.get("/schemas/required/{topic}", call -> {
            ClusterImage image = cluster.image();
            SubjectAccess access = access(call, image);
            String topic = call.path("topic");
            Fields ids = new Fields();
            for (RecordPart part : RecordPart.values()) {
                requiredId(image, topic, part)
                        .filter(id -> access.mayRead(part.defaultSubject(topic)))
                        .ifPresent(id -> ids.put(part.label(), id));
            }
            return CompletableFuture.completedFuture(
                    ids.isEmpty() ? Response.empty(HttpResponseStatus.NO_CONTENT) : Response.json(ids));
        });
    }

    /**
     * Returns the id of a topic's latest schema if the topic rejects plain JSON. Encoding with that schema by default
     * therefore changes no write that would otherwise succeed.
     */
    static Optional<Integer> requiredId(ClusterImage image, String topic, RecordPart part) {
        Map<String, String> settings = image.topic(topic)
                .map(image::settings)
                .orElseGet(() -> image.prefixRules().settings(topic, Configs.EMPTY));
        String setting = settings.get(part.validationKey().name());
        SchemaValidation validation = setting == null
                ? SchemaValidation.NONE
                : part.validationKey().type().parse(setting);
        if (validation == SchemaValidation.NONE) {
            return Optional.empty();
        }
        return image.schemas()
                .subject(part.configuredSubject(settings).orElse(part.defaultSubject(topic)))
                .flatMap(SchemaSubject::latest)
                .map(image.schemas()::schemaOf)
                .filter(schema ->
                        validation == SchemaValidation.ID || !schema.format().equals(SchemaFormat.JSON.name()))
                .map(StoredSchema::id);
    }

    /** Returns the ids of the versions before a topic's latest schema, newest first. */
    static List<Integer> earlierIds(ClusterImage image, String topic, RecordPart part) {
        return Subjects.versions(image.schemas(), Subjects.resolve(image, part.defaultSubject(topic)), false).stream()
                .sorted(SchemaVersion.ORDER.reversed())
                .skip(1)
                .map(SchemaVersion::id)
                .toList();
    }

    SubjectAccess access(Call call, ClusterImage image) {
        return new SubjectAccess(cluster.authorizer(), call.caller(), image);
    }

    /** @param explicit whether the request has {@code decode=true} */
    SchemaDecoder decoder(Call call, boolean explicit) {
        if (external.isEmpty()) {
            return new BuiltInDecoder(this, call, explicit);
        }
        if (cluster.authorizer()
                .quietly()
                .allowsOnPrefix(call.caller(), AclOperation.DESCRIBE, ResourceType.TOPIC, "")) {
            return external.get();
        }
        return new RestrictedDecoder(
                external.get(),
                subjects -> subjects.stream().anyMatch(access(call, cluster.image())::mayRead),
                () -> cluster.image().version());
    }
}
