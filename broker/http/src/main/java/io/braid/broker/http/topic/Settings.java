package io.braid.broker.http.topic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.braid.broker.config.RuleName;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.DryRun;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.operations.ConfigQuery;
import io.braid.broker.operations.DeletionEstimates.Sample;
import io.braid.broker.operations.Estimate;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Alters and describes the configuration of a resource, including the source of each value. Stateless. */
public final class Settings {
    private static final int ALTER_VERSION = 1;

    private static final Map<ConfigSource, String> SOURCES = Map.of(
            ConfigSource.TOPIC_CONFIG, "topic",
            ConfigSource.DYNAMIC_BROKER_CONFIG, "broker",
            ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, "cluster",
            ConfigSource.STATIC_BROKER_CONFIG, "file",
            ConfigSource.GROUP_CONFIG, "group",
            ConfigSource.DEFAULT_CONFIG, "default");

    private Settings() {}

    /** Returns all configuration entries of a resource. Sensitive entries have no value. */
    public static CompletableFuture<List<DescribeConfigsResourceResult>> of(
            Client client, ConfigResource.Type type, String name) {
        ConfigQuery query = new ConfigQuery(type == ConfigResource.Type.TOPIC, true).add(type, name, List.of());
        return query.send(client).thenApply(results -> {
            var result = results.get(0);
            HttpError.check(result.errorCode(), result.errorMessage());
            return result.configs();
        });
    }

    /** Returns the fields of one configuration entry. */
    public static Fields fields(DescribeConfigsResourceResult setting) {
        String origin =
                setting.synonyms().isEmpty() ? "" : setting.synonyms().get(0).name();
        return Fields.of("key", setting.name())
                .with("value", setting.value())
                .with("source", SOURCES.getOrDefault(ConfigSource.forId(setting.configSource()), "other"))
                .withNonEmpty("rule", RuleName.isFromRule(origin) ? origin.substring(0, origin.lastIndexOf(':')) : "")
                .with("changeable", !setting.readOnly())
                .withIf(setting.readOnly(), "readOnly", true)
                .withIf(setting.isSensitive(), "secret", true)
                .with("documentation", setting.documentation());
    }

    /** Returns the {@code settings} field of a request, with units converted to plain numbers. */
    public static Iterable<Map.Entry<String, JsonNode>> parse(JsonNode body) {
        JsonNode settings = body.get("settings");
        if (settings == null || settings.isNull()) {
            return List.of();
        }
        if (!settings.isObject()) {
            throw HttpError.invalid("settings must be an object of keys and values");
        }
        for (Map.Entry<String, JsonNode> setting : settings.properties()) {
            if (setting.getValue().isContainerNode()) {
                throw HttpError.invalid("settings." + setting.getKey() + " must be a string or a number");
            }
            if (setting.getValue().isTextual()) {
                setting.setValue(TextNode.valueOf(
                        Call.withoutUnit(setting.getKey(), setting.getValue().textValue())));
            }
        }
        return settings.properties();
    }

    /** Validates a change to a topic or rule, and estimates its effect without applying it. */
    static CompletableFuture<Estimate> estimate(
            Call call, String name, Iterable<Map.Entry<String, JsonNode>> settings, Sample sample) {
        if (!settings.iterator().hasNext()) {
            return CompletableFuture.completedFuture(Estimate.NONE);
        }
        Map<String, String> set = new HashMap<>();
        List<String> deleted = new ArrayList<>();
        for (Map.Entry<String, JsonNode> setting : settings) {
            if (setting.getValue().isNull()) {
                deleted.add(setting.getKey());
            } else {
                set.put(setting.getKey(), setting.getValue().asText());
            }
        }
        return alter(call, ConfigResource.Type.TOPIC, name, settings, true)
                .thenCompose(valid -> DryRun.estimates(call).ofSettings(name, set, deleted, sample));
    }

    /** Alters the configuration. A null value deletes the override. */
    public static CompletableFuture<Void> alter(
            Call call, ConfigResource.Type type, String name, Iterable<Map.Entry<String, JsonNode>> settings) {
        return alter(call, type, name, settings, false);
    }

    private static CompletableFuture<Void> alter(
            Call call,
            ConfigResource.Type type,
            String name,
            Iterable<Map.Entry<String, JsonNode>> settings,
            boolean validateOnly) {
        AlterConfigsResource resource =
                new AlterConfigsResource().setResourceType(type.id()).setResourceName(name);
        for (Map.Entry<String, JsonNode> setting : settings) {
            boolean delete = setting.getValue().isNull();
            resource.configs()
                    .add(new AlterableConfig()
                            .setName(setting.getKey())
                            .setConfigOperation((delete ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET).id())
                            .setValue(delete ? null : setting.getValue().asText()));
        }
        IncrementalAlterConfigsRequestData request =
                new IncrementalAlterConfigsRequestData().setValidateOnly(validateOnly);
        request.resources().add(resource);
        return call.client()
                .request(request, ALTER_VERSION, IncrementalAlterConfigsResponseData.class)
                .thenAccept(response -> response.responses()
                        .forEach(result -> HttpError.check(result.errorCode(), result.errorMessage())));
    }
}
