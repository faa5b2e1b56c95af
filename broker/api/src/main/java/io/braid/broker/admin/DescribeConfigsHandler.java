package io.braid.broker.admin;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.ConfigEntry;
import io.braid.broker.config.RuleName;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.topic.TopicCreator;
import io.braid.image.ClusterImage;
import io.braid.image.PrefixRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Handles DescribeConfigs for topics, prefix rules, this broker and its loggers, cluster-wide broker defaults (broker
 * ""), groups, and client metrics subscriptions.
 */
public record DescribeConfigsHandler(MetadataSource metadata, Authorizer authorizer, ResourceConfigs configs)
        implements ChargingHandler<DescribeConfigsRequestData, DescribeConfigsResponseData> {
    /** The estimated heap usage of a config entry and its synonyms, whose strings are shared with the metadata. */
    private static final int ENTRY_BYTES = 192;

    @Override
    public CompletableFuture<DescribeConfigsResponseData> respond(
            Caller caller, short version, DescribeConfigsRequestData request, ResponseMemory memory) {
        ClusterImage image = metadata.image();
        DescribeConfigsResponseData response = new DescribeConfigsResponseData();
        Map<CacheKey, List<DescribeConfigsResourceResult>> cache = new HashMap<>();
        for (DescribeConfigsResource requested : request.resources()) {
            ConfigResource resource =
                    new ConfigResource(ConfigResource.Type.forId(requested.resourceType()), requested.resourceName());
            Optional<ApiError> rejection = ConfigAccess.denied(
                            authorizer, caller, AclOperation.DESCRIBE_CONFIGS, resource)
                    .or(() -> configs.validateResource(resource))
                    .or(() -> missing(image, resource));
            response.results()
                    .add(rejection
                            .map(error -> failed(requested, error))
                            .orElseGet(() -> described(caller, image, request, requested, resource, cache, memory)));
        }
        return CompletableFuture.completedFuture(response);
    }

    @Override
    public DescribeConfigsResponseData failure(short version, DescribeConfigsRequestData request, Errors error) {
        DescribeConfigsResponseData response = new DescribeConfigsResponseData();
        request.resources().forEach(requested -> response.results().add(failed(requested, new ApiError(error, null))));
        return response;
    }

    private static Optional<ApiError> missing(ClusterImage image, ConfigResource resource) {
        return resource.type() == ConfigResource.Type.TOPIC
                        && RuleName.prefix(resource).isEmpty()
                        && image.topic(resource.name()).isEmpty()
                ? Optional.of(ApiError.fromThrowable(Errors.UNKNOWN_TOPIC_OR_PARTITION.exception()))
                : Optional.empty();
    }

    /** Identifies topics with identical configs, which share one description, because a request may list thousands. */
    private record CacheKey(Map<String, String> own, List<PrefixRules.Rule> rules, Set<String> keys) {}

    private DescribeConfigsResult described(
            Caller caller,
            ClusterImage image,
            DescribeConfigsRequestData request,
            DescribeConfigsResource requested,
            ConfigResource resource,
            Map<CacheKey, List<DescribeConfigsResourceResult>> cache,
            ResponseMemory memory) {
        Set<String> keys =
                requested.configurationKeys() == null ? Set.of() : new HashSet<>(requested.configurationKeys());
        boolean topic = resource.type() == ConfigResource.Type.TOPIC
                && RuleName.prefix(resource).isEmpty();
        List<DescribeConfigsResourceResult> entries = topic
                ? cache.computeIfAbsent(
                        new CacheKey(
                                ConfigLocation.of(resource).in(image),
                                TopicCreator.rules(image, resource.name()),
                                keys),
                        cacheKey -> forCopying(caller, entries(image, request, resource, keys, memory)))
                : entries(image, request, resource, keys, memory);
        return new DescribeConfigsResult()
                .setResourceType(requested.resourceType())
                .setResourceName(requested.resourceName())
                .setErrorMessage(null)
                .setConfigs(entries);
    }

    /**
     * Marks the topic configs that Kafka would reject as read-only, because MirrorMaker 2 copies all others. The console
     * is exempt, so that it still offers to edit them.
     */
    private static List<DescribeConfigsResourceResult> forCopying(
            Caller caller, List<DescribeConfigsResourceResult> entries) {
        for (DescribeConfigsResourceResult entry : entries) {
            if (!caller.isHttp() && TopicKeys.UNKNOWN_TO_KAFKA.contains(entry.name())) {
                entry.setReadOnly(true);
            }
        }
        return entries;
    }

    /** @param keys the requested keys, or empty for all */
    private List<DescribeConfigsResourceResult> entries(
            ClusterImage image,
            DescribeConfigsRequestData request,
            ConfigResource resource,
            Set<String> keys,
            ResponseMemory memory) {
        List<DescribeConfigsResourceResult> entries = new ArrayList<>();
        for (ConfigEntry entry : configs.describe(image, resource)) {
            if (keys.isEmpty() || keys.contains(entry.name())) {
                entries.add(described(entry, request.includeSynonyms(), request.includeDocumentation()));
            }
        }
        memory.charge((long) ENTRY_BYTES * entries.size());
        return entries;
    }

    private static DescribeConfigsResourceResult described(
            ConfigEntry entry, boolean withSynonyms, boolean withDocumentation) {
        DescribeConfigsResourceResult result = new DescribeConfigsResourceResult()
                .setName(entry.name())
                .setValue(wireValue(entry, entry.value()))
                .setReadOnly(entry.readOnly())
                .setIsSensitive(entry.isSensitive())
                .setConfigSource(entry.source().id())
                .setConfigType(entry.key().type().wire().id())
                .setDocumentation(withDocumentation ? entry.key().documentation() : null);
        if (withSynonyms) {
            for (ConfigEntry.Synonym synonym : entry.synonyms()) {
                result.synonyms()
                        .add(new DescribeConfigsSynonym()
                                .setName(synonym.name())
                                .setValue(wireValue(entry, synonym.value()))
                                .setSource(synonym.source().id()));
            }
        }
        return result;
    }

    /** Returns the value to send: null for a secret, and null for "" (unset) unless the key's type is a list. */
    private static String wireValue(ConfigEntry entry, String value) {
        boolean unset = value.isEmpty() && entry.key().type().wire() != ConfigType.Wire.LIST;
        return unset || entry.isSensitive() ? null : value;
    }

    private static DescribeConfigsResult failed(DescribeConfigsResource requested, ApiError error) {
        return new DescribeConfigsResult()
                .setResourceType(requested.resourceType())
                .setResourceName(requested.resourceName())
                .setErrorCode(error.error().code())
                .setErrorMessage(error.messageWithFallback())
                .setConfigs(List.of());
    }
}
