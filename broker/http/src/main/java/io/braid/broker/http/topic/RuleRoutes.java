package io.braid.broker.http.topic;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.RuleName;
import io.braid.broker.handler.PageCollector;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.DryRun;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.broker.operations.ConfigChanges;
import io.braid.broker.operations.DeletionEstimates.Sample;
import io.braid.broker.operations.Estimate;
import io.braid.image.PrefixRules.Rule;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** The routes for prefix rules. Paths name a rule as Kafka's config requests do, such as {@code devices.*}. Thread-safe. */
public record RuleRoutes(Cluster cluster) {

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/rules", this::list, "contains", "after", "limit"),
                Route.patch("/v1/rules/{rule}", this::alter, DryRun.PARAMETER),
                Route.delete("/v1/rules/{rule}", this::delete, DryRun.PARAMETER));
    }

    /** Lists the rules that the caller may read with DescribeConfigs. */
    private CompletableFuture<Response> list(Call call) {
        Paging paging = Paging.of(call.query());
        Authorizer authorizer = cluster.authorizer().quietly();
        Caller caller = call.caller();
        PageCollector<Rule> rules = paging.collector();
        cluster.image().prefixRules().forEach(rule -> {
            if (paging.matches(rule.prefix())
                    && authorizer.allowsOnPrefix(
                            caller, AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, rule.prefix())) {
                rules.offer(RuleName.of(rule.prefix()), rule);
            }
        });
        return CompletableFuture.completedFuture(ListPage.of(rules.page())
                .toResponse(
                        "rules",
                        rule -> Fields.of("name", RuleName.of(rule.prefix()))
                                .with("prefix", rule.prefix())
                                .with("settings", rule.settings())));
    }

    private CompletableFuture<Response> alter(Call call) {
        String prefix = authorizedPrefix(call);
        return call.bodyWith("settings").thenCompose(body -> {
            ConfigChanges settings = Settings.parse(body);
            if (settings.isEmpty()) {
                throw HttpError.invalid("settings must have at least one key; a null value deletes the key");
            }
            call.checkPreconditions(
                    "rule " + call.path("rule"), !settings(prefix).isEmpty());
            return set(call, prefix, settings);
        });
    }

    private CompletableFuture<Response> delete(Call call) {
        String prefix = authorizedPrefix(call);
        Map<String, String> settings = settings(prefix);
        if (settings.isEmpty()) {
            throw HttpError.of(Errors.RESOURCE_NOT_FOUND, "rule " + call.path("rule") + " does not exist");
        }
        call.checkPreconditions("rule " + call.path("rule"), true);
        return set(call, prefix, new ConfigChanges(Map.of(), settings.keySet()));
    }

    private CompletableFuture<Response> set(Call call, String prefix, ConfigChanges settings) {
        if (DryRun.isRequested(call)) {
            return estimate(call, prefix, settings).thenApply(DryRun::toResponse);
        }
        return Settings.alter(call, ConfigResource.Type.TOPIC, call.path("rule"), settings);
    }

    /** Reveals nothing about topics that are hidden from the caller, not even their number. */
    private CompletableFuture<Estimate> estimate(Call call, String prefix, ConfigChanges settings) {
        boolean seesAll = cluster.authorizer()
                .quietly()
                .allowsOnPrefix(call.caller(), AclOperation.DESCRIBE, ResourceType.TOPIC, prefix);
        Estimate hidden =
                new Estimate(0, true, "may delete records; an estimate requires DESCRIBE permission on the prefix");
        Sample sample = sample(seesAll ? cluster.image().topicsWithPrefix(prefix) : List.of());
        return Settings.estimate(call, call.path("rule"), settings, sample)
                .thenApply(found -> seesAll ? found : hidden);
    }

    /** Selects evenly spaced topics, so that the cost does not depend on their number. */
    private static Sample sample(List<TopicImage> topics) {
        int count = Math.min(topics.size(), Sample.MAX_PARTITIONS);
        List<Map.Entry<String, Integer>> selected = LongStream.range(0, count)
                .mapToObj(i -> topics.get((int) (i * topics.size() / count)))
                .filter(topic -> !topic.internal())
                .map(topic -> Map.entry(topic.name(), topic.partitionCount()))
                .toList();
        long partitions = selected.stream().mapToLong(Map.Entry::getValue).sum();
        return Sample.of(selected.stream(), partitions * topics.size() / Math.max(1, count));
    }

    private Map<String, String> settings(String prefix) {
        return cluster.image().config(ConfigResourceType.PREFIX_RULE, prefix);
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
