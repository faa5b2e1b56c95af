package io.braid.broker.http.queue;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.group.GroupRoutes;
import io.braid.broker.http.topic.Settings;
import io.braid.broker.operator.DescribeQueuesRequest;
import io.braid.broker.operator.DescribeQueuesResponse;
import io.braid.broker.operator.ListQueuesRequest;
import io.braid.broker.operator.ListQueuesResponse;
import io.braid.broker.operator.RedriveQueuesRequest;
import io.braid.broker.operator.RedriveQueuesResponse;
import io.braid.broker.share.QueueFields;
import io.braid.broker.share.QueueReport;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import io.braid.protocol.page.GroupMembersResponse.Summary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** The routes that list, describe, configure, redrive and delete share groups. Thread-safe. */
public final class QueueRoutes {

    private final Cluster cluster;
    private final ShareGroupCalls groups;

    public QueueRoutes(Cluster cluster) {
        this.cluster = cluster;
        this.groups = new ShareGroupCalls(cluster);
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/queues", QueueRoutes::list, "prefix", "after", "limit"),
                Route.get("/v1/queues/{group}", this::describe, "topic", "limit"),
                Route.delete("/v1/queues/{group}", this::delete),
                Route.get("/v1/queues/{group}/settings", QueueRoutes::settings),
                Route.patch("/v1/queues/{group}/settings", this::configure),
                Route.post("/v1/queues/{group}/redrive", this::redrive));
    }

    private static CompletableFuture<Response> list(Call call) {
        Paging paging = Paging.of(call.query());
        ListQueuesRequest request =
                new ListQueuesRequest(call.query().text("prefix", ""), paging.after(), paging.limit());
        return call.client().call(request, ListQueuesResponse.class).thenApply(page -> {
            QueueFields fields = new QueueFields(call.client().runtime().wallMs());
            return json(Fields.of("queues", page.groups().stream().map(fields::group))
                    .withNonEmpty("next", page.next())
                    .withNonEmpty("incomplete", page.incomplete()));
        });
    }

    private CompletableFuture<Response> describe(Call call) {
        DescribeQueuesRequest request = new DescribeQueuesRequest(
                cluster.group(call, AclOperation.DESCRIBE),
                call.query().text("topic", ""),
                Paging.of(call.query()).limit());
        // The figures matter most during an outage, so they do not wait for an unavailable coordinator.
        CompletableFuture<Optional<Summary>> summary = call.client()
                .runtime()
                .completeOnTimeout(
                        groups.find(call).exceptionally(failure -> Optional.empty()),
                        Optional.empty(),
                        TimeUnit.SECONDS.toMillis(HttpLimits.MAX_LOOKUP_SECONDS));
        return call.client()
                .call(request, DescribeQueuesResponse.class)
                .thenCombineAsync(
                        summary,
                        (response, group) -> toResponse(call, request, response.countedReport(), group),
                        call.client().executor());
    }

    private static Response toResponse(
            Call call, DescribeQueuesRequest request, QueueReport report, Optional<Summary> group) {
        if (report.isEmpty() && group.isEmpty()) {
            throw HttpError.of(Errors.GROUP_ID_NOT_FOUND, QueueReport.notFound(request.group(), request.topic()));
        }
        Fields body = new QueueFields(call.client().runtime().wallMs()).report(request.group(), report);
        return json(body.with("state", group.map(Summary::state)).with("members", group.map(Summary::members)));
    }

    /** Checks the type first, because DeleteGroups deletes a group of any type. */
    private CompletableFuture<Response> delete(Call call) {
        cluster.group(call, AclOperation.DELETE);
        return groups.find(call).thenCompose(found -> new GroupRoutes(cluster).delete(call));
    }

    private static CompletableFuture<Response> settings(Call call) {
        return Settings.of(call.client(), ConfigResource.Type.GROUP, call.path("group"))
                .thenApply(all -> all.stream().filter(one -> QueueSettings.isShareGroupKey(one.name())))
                .thenApply(shown -> Response.json(Fields.of("settings", shown.map(Settings::fields))));
    }

    private CompletableFuture<Response> configure(Call call) {
        String group = cluster.group(call, AclOperation.ALTER_CONFIGS);
        call.checkPreconditions("the configuration of group " + group, true);
        return call.bodyWith("settings")
                .thenCompose(body -> Settings.alter(call, ConfigResource.Type.GROUP, group, Settings.parse(body)));
    }

    private CompletableFuture<Response> redrive(Call call) {
        String group = cluster.group(call, AclOperation.READ);
        call.checkPreconditions("this route", true);
        return call.bodyWith("topic")
                .thenCompose(body -> {
                    Optional<String> topic = Call.string(body, "topic");
                    if (topic.filter(String::isEmpty).isPresent()) {
                        throw HttpError.invalid("topic is empty; omit it to select all topics");
                    }
                    return call.client()
                            .call(new RedriveQueuesRequest(group, topic.orElse("")), RedriveQueuesResponse.class);
                })
                .thenApply(response -> json(Map.of("records", response.records())));
    }

    private static Response json(Map<String, Object> body) {
        return Response.json(new Json.Raw(Json.of(body)));
    }
}
