package io.braid.broker.http.topic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.RuleName;
import io.braid.broker.handler.PageCollector;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.api.Substring;
import io.braid.image.ClusterImage;
import io.braid.image.PrefixRules.Rule;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** The routes for prefix rules. Paths name a rule as Kafka's config requests do, such as {@code devices.*}. Thread-safe. */
public final class RuleRoutes {
    private final Cluster cluster;

    public RuleRoutes(Cluster cluster) {
        this.cluster = cluster;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/rules", this::list, "contains", "after", "limit"),
                Route.patch("/v1/rules/{rule}", this::alter),
                Route.delete("/v1/rules/{rule}", this::delete));
    }

    /** Lists the rules that the caller may read with DescribeConfigs. */
    private CompletableFuture<Response> list(Call call) {
        Paging paging = Paging.of(call.query());
        Substring search = Substring.of(call.query());
        Authorizer authorizer = cluster.authorizer().quietly();
        Caller caller = call.caller();
        PageCollector<Rule> rules = new PageCollector<>(paging.after(), paging.limit());
        cluster.image().prefixRules().forEach(rule -> {
            if (search.occursIn(rule.prefix())
                    && authorizer.allowsOnPrefix(
                            caller, AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, rule.prefix())) {
                rules.offer(RuleName.of(rule.prefix()), rule);
            }
        });
        return CompletableFuture.completedFuture(
                ListPage.of(rules.page()).toResponse("rules", rule -> Fields.of("name", RuleName.of(rule.prefix()))
                        .with("prefix", rule.prefix())
                        .with("settings", rule.settings())));
    }

    private CompletableFuture<Response> alter(Call call) {
        String prefix = authorizedPrefix(call);
        return call.body().thenCompose(body -> {
            Call.expect(body, "settings");
            Iterable<Map.Entry<String, JsonNode>> settings = Settings.parse(body);
            if (!settings.iterator().hasNext()) {
                throw HttpError.invalid("settings must have at least one key; a null value deletes the key");
            }
            call.checkPreconditions(
                    "rule " + call.path("rule"), !settings(prefix).isEmpty());
            return set(call, settings);
        });
    }

    private CompletableFuture<Response> delete(Call call) {
        Map<String, String> settings = settings(authorizedPrefix(call));
        if (settings.isEmpty()) {
            throw HttpError.of(Errors.RESOURCE_NOT_FOUND, "rule " + call.path("rule") + " does not exist");
        }
        call.checkPreconditions("rule " + call.path("rule"), true);
        ObjectNode deletions = JsonNodeFactory.instance.objectNode();
        settings.keySet().forEach(deletions::putNull);
        return set(call, deletions.properties());
    }

    private static CompletableFuture<Response> set(Call call, Iterable<Map.Entry<String, JsonNode>> settings) {
        return Settings.alter(call, ConfigResource.Type.TOPIC, call.path("rule"), settings)
                .thenApply(done -> Response.empty(HttpResponseStatus.NO_CONTENT));
    }

    private Map<String, String> settings(String prefix) {
        return cluster.image().config(ClusterImage.PREFIX_RULE_RESOURCE, prefix);
    }

    /** Returns the prefix of the rule in the path. Rejects a caller who may not change the rule. */
    private String authorizedPrefix(Call call) {
        String name = call.path("rule");
        String prefix = RuleName.prefix(new ConfigResource(ConfigResource.Type.TOPIC, name))
                .orElseThrow(() -> HttpError.invalid(
                        "the name of a rule is its prefix followed by an asterisk; use " + RuleName.of(name)));
        if (!cluster.authorizer()
                .allowsOnPrefix(call.caller(), AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, prefix)) {
            throw HttpError.of(
                    Errors.TOPIC_AUTHORIZATION_FAILED,
                    "no ALTER_CONFIGS permission on all topics with the prefix " + prefix);
        }
        return prefix;
    }
}
