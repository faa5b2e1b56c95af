package io.braid.broker.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.config.RuleName;
import io.braid.broker.handler.ChargingHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.ResponseMemory;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles ListConfigResources (KIP-1142): lists all topics, prefix rules and brokers, and the groups that have configs.
 * Version 0 lists only client metrics subscriptions (KIP-714). The type {@link ConfigResourceType#PREFIX_RULE}
 * selects only prefix rules.
 *
 * @param executor builds the responses, which may list all topics
 */
public record ListConfigResourcesHandler(MetadataSource metadata, Executor executor)
        implements ChargingHandler<ListConfigResourcesRequestData, ListConfigResourcesResponseData> {
    private static final Set<ConfigResource.Type> ALL = EnumSet.complementOf(EnumSet.of(ConfigResource.Type.UNKNOWN));

    /** The heap bytes of a listed resource, without the characters of its name. */
    private static final int ROW_BYTES = 72;

    @Override
    public CompletableFuture<ListConfigResourcesResponseData> respond(
            Caller caller, short version, ListConfigResourcesRequestData request, ResponseMemory memory) {
        Set<ConfigResource.Type> types = types(version, request);
        if (types.contains(ConfigResource.Type.UNKNOWN)) {
            return CompletableFuture.completedFuture(failure(version, request, Errors.UNSUPPORTED_VERSION));
        }
        ListConfigResourcesResponseData response = new ListConfigResourcesResponseData();
        if (request.resourceTypes().contains(ConfigResourceType.PREFIX_RULE.id())) {
            addRules(response, metadata.image());
        }
        if (types.contains(ConfigResource.Type.TOPIC)) {
            List<String> names = metadata.image().topicNames("", "");
            memory.charge((long) ROW_BYTES * names.size()); // Rejects a very long list without reading it.
            names.forEach(name -> memory.charge(name.length()));
        }
        types.forEach(type -> add(response, metadata.image(), type));
        return CompletableFuture.completedFuture(response);
    }

    @Override
    public ListConfigResourcesResponseData failure(
            short version, ListConfigResourcesRequestData request, Errors error) {
        return new ListConfigResourcesResponseData().setErrorCode(error.code());
    }

    private static Set<ConfigResource.Type> types(short version, ListConfigResourcesRequestData request) {
        if (version == 0) {
            return EnumSet.of(ConfigResource.Type.CLIENT_METRICS);
        }
        List<Byte> requested = request.resourceTypes();
        if (requested.isEmpty()) {
            return ALL;
        }
        Set<ConfigResource.Type> types = EnumSet.noneOf(ConfigResource.Type.class);
        requested.stream()
                .filter(id -> id != ConfigResourceType.PREFIX_RULE.id())
                .forEach(id -> types.add(ConfigResource.Type.forId(id)));
        return types;
    }

    private static void add(ListConfigResourcesResponseData response, ClusterImage image, ConfigResource.Type type) {
        switch (type) {
            case TOPIC -> {
                addRules(response, image);
                image.topicNames("", "").forEach(name -> add(response, type, name));
            }
            case BROKER, BROKER_LOGGER -> {
                for (BrokerImage broker : image.brokers()) {
                    add(response, type, Integer.toString(broker.id()));
                }
            }
            default ->
                image.forEachConfig(config -> {
                    if (config.type() == type.id()) {
                        add(response, type, config.name());
                    }
                });
        }
    }

    private static void addRules(ListConfigResourcesResponseData response, ClusterImage image) {
        image.prefixRules().forEach(rule -> add(response, ConfigResource.Type.TOPIC, RuleName.of(rule.prefix())));
    }

    private static void add(ListConfigResourcesResponseData response, ConfigResource.Type type, String name) {
        response.configResources()
                .add(new ListConfigResourcesResponseData.ConfigResource()
                        .setResourceType(type.id())
                        .setResourceName(name));
    }
}
