package io.braid.broker.mqtt;

import io.braid.broker.access.Authorizer;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.data.DataService;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.quota.StoredLimits;
import io.braid.broker.reader.SharedReader;
import io.braid.broker.writer.SharedWriter;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.network.SharedBudget;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * The parts of a node that its {@link MqttServer} uses. Thread-safe.
 *
 * @param hasController returns whether a controller has recently acknowledged this broker
 * @param workers reads files and decompresses batches
 */
public record MqttServices(
        int brokerId,
        MetadataSource metadata,
        TopicSettingsCache settings,
        Authorizer authorizer,
        DataService data,
        SharedWriter writer,
        SharedReader reader,
        InternalRequests requests,
        TopicFactory topics,
        StoredLimits storage,
        SharedBudget memory,
        BooleanSupplier hasController,
        Executor workers) {

    /** Creates topics with the cluster's default replication factor. */
    public interface TopicFactory {
        CompletableFuture<CommandResult.Item> create(String name, int partitions, Map<String, String> configs);

        /** Returns false while more brokers may be about to join, which would raise that factor. */
        boolean isClusterFormed(ClusterImage image);
    }
}
