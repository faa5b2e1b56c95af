package io.braid.broker.http.queue;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Permission;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.record.format.RecordSchemas;
import io.braid.broker.share.SubscriptionWriter;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.acl.AclOperation;

/** The routes through which a worker receives records and reports their outcomes. Thread-safe. */
public final class WorkerRoutes {
    private final Cluster cluster;
    private final RecordSchemas schemas;
    private final ShareGroupCalls groups;
    private final SubscriptionWriter subscriptions;

    public WorkerRoutes(Cluster cluster, RecordSchemas schemas) {
        this.cluster = cluster;
        this.schemas = schemas;
        this.groups = new ShareGroupCalls(cluster);
        this.subscriptions = new SubscriptionWriter(cluster.metadata());
    }

    public List<Route> routes() {
        return List.of(
                onLoop("receive", this::receive, "as", "decode").needs(Permission.RECEIVE),
                onLoop("acknowledge", call -> acknowledge(call, AcknowledgeType.ACCEPT))
                        .needs(Permission.ACKNOWLEDGE),
                onLoop("release", call -> acknowledge(call, AcknowledgeType.RELEASE))
                        .needs(Permission.ACKNOWLEDGE),
                onLoop("reject", call -> acknowledge(call, AcknowledgeType.REJECT))
                        .needs(Permission.ACKNOWLEDGE),
                onLoop("extend", call -> acknowledge(call, AcknowledgeType.RENEW))
                        .needs(Permission.ACKNOWLEDGE));
    }

    private static Route onLoop(String action, Route.Handler handler, String... parameters) {
        return new Route("POST", "/v1/queues/{group}/" + action, Set.of(parameters), handler, query -> true);
    }

    private CompletableFuture<Response> receive(Call call) {
        admit(call);
        return call.bodyWith("topic", "maxRecords", "waitMs").thenCompose(body -> {
            String name =
                    Call.string(body, "topic").orElseThrow(() -> HttpError.invalid("the field topic is required"));
            cluster.authorize(call, AclOperation.READ, name);
            ClusterImage image = cluster.image();
            return !image.hasTopicFiles() || image.isTopicInMemory(name)
                    ? receive(call, body, name)
                    : call.client().offLoop(() -> receive(call, body, name));
        });
    }

    private CompletableFuture<Response> receive(Call call, JsonNode body, String name) {
        TopicImage topic = cluster.image().topic(name).orElseThrow(() -> Cluster.missing(name));
        Receive receive = new Receive(call, body, topic, schemas);
        return groups.ensure(call)
                .thenCompose(exists ->
                        subscriptions.require(call.caller().principal(), call.path("group"), List.of(name), true))
                .thenCompose(error -> call.client().onLoop(() -> {
                    HttpError.check(error.error().code(), error.message());
                    return receive.run();
                }));
    }

    private CompletableFuture<Response> acknowledge(Call call, AcknowledgeType type) {
        String group = admit(call);
        return call.bodyWith("receipts").thenCompose(body -> {
            Set<Receipt> receipts = receipts(group, body);
            return Acknowledger.send(call.client(), group, type.id, receipts)
                    .thenApply(failures -> toResponse(group, receipts, failures));
        });
    }

    /** Checks a request before its body is read, and returns its group. */
    private String admit(Call call) {
        String group = cluster.group(call, AclOperation.READ);
        call.checkPreconditions("this route", true);
        return group;
    }

    private static Set<Receipt> receipts(String group, JsonNode body) {
        JsonNode given = body.path("receipts");
        if (!given.isArray() || given.size() > HttpLimits.MAX_RECEIPTS) {
            throw HttpError.invalid("receipts must be an array of at most " + HttpLimits.MAX_RECEIPTS + " strings");
        }
        Set<Receipt> receipts = new LinkedHashSet<>();
        for (int i = 0; i < given.size(); i++) {
            Optional<Receipt> receipt = Receipt.decode(group, given.get(i).asText());
            if (receipt.isEmpty()) {
                throw HttpError.invalid("receipts[" + i + "] is not a receipt of group " + group
                        + "; send the receipt of a received record unchanged");
            }
            receipts.add(receipt.get());
        }
        return receipts;
    }

    /** The status is that of a failed receipt, preferably a retriable one, so that a worker need not read the list. */
    private static Response toResponse(String group, Set<Receipt> receipts, Map<Receipt, HttpError> failures) {
        List<Receipt> failed = receipts.stream().filter(failures::containsKey).toList();
        Optional<HttpError> error =
                failed.stream().map(failures::get).max(Comparator.comparing(HttpError::isRetriable));
        Stream<Fields> rows = failed.stream()
                .map(one -> Fields.of("receipt", one.encode(group))
                        .with("code", failures.get(one).code()));
        return Response.json(
                error.map(HttpError::status).orElse(HttpResponseStatus.OK),
                Fields.of("succeeded", receipts.size() - failed.size())
                        .with("failed", rows)
                        .with("error", error.map(HttpError::fields)));
    }
}
