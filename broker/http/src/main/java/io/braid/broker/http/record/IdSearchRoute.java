package io.braid.broker.http.record;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Permission;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.record.write.AtomicWriting;
import io.braid.broker.http.record.write.IdempotencyKey;
import io.braid.broker.writer.CommandSearch;
import io.braid.broker.writer.SharedWriter;
import io.braid.image.TopicImage;
import io.braid.protocol.json.Fields;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.records.CommandId;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Serves {@code POST /v1/append/search}, which finds the records that the caller has stored with an id. Thread-safe. */
record IdSearchRoute(Cluster cluster, SharedWriter writer) {
    private static final String PATH = "/v1/append/search";

    Route route() {
        return new Route("POST", PATH, Set.of(), this::search)
                .needs(Permission.APPEND)
                .withIdempotency();
    }

    private CompletableFuture<Response> search(Call call) {
        if (!cluster.authorizer().quietly().allowsOnSome(call.caller(), AclOperation.WRITE, ResourceType.TOPIC)) {
            throw HttpError.of(Errors.TOPIC_AUTHORIZATION_FAILED, "no WRITE permission on any topic");
        }
        CommandId id = IdempotencyKey.of(call, cluster)
                .orElseThrow(() ->
                        HttpError.invalid("the header " + Route.IDEMPOTENCY_KEY + " is missing; set it to the id"))
                .finish();
        return call.bodyWith("topics")
                .thenApplyAsync( // a topic may be only on disk
                        body -> topics(call, body.path("topics")), call.client().executor())
                .thenCompose(topics -> AtomicWriting.onLoop(
                        call, () -> new CommandSearch(writer, call.client().sender(), id).positions(topics)))
                .thenApply(found -> Response.json(
                        HttpResponseStatus.OK,
                        Fields.of(
                                "positions",
                                found.stream().map(IdSearchRoute::fields).toList())));
    }

    private List<TopicImage> topics(Call call, JsonNode array) {
        if (!array.isArray() || array.isEmpty() || array.size() > KeyRequirement.MAX_KEYS) {
            throw HttpError.invalid("topics must be an array of 1 to " + KeyRequirement.MAX_KEYS + " names");
        }
        Set<String> names = new LinkedHashSet<>();
        for (JsonNode name : array) {
            if (!name.isTextual()) {
                throw HttpError.invalid("topics has an element that is not a string; send the names of topics");
            }
            call.client().requireScope(name.textValue());
            cluster.authorize(call, AclOperation.DESCRIBE, name.textValue());
            names.add(name.textValue());
        }
        return names.stream().map(name -> cluster.topic(call.withTopic(name))).toList();
    }

    private static Fields fields(CommandSearch.Position position) {
        return Fields.of("topic", position.topic())
                .with("partition", position.partition())
                .with("offset", position.offset());
    }
}
