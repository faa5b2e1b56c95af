package io.braid.broker.operate;

import io.braid.broker.access.Authorizer;
import io.braid.broker.handler.ApiHandler;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.ShardStatus;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.quorum.message.QuorumInfo;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Creates and registers the handlers for operator requests.
 *
 * @param shards returns the status of this broker's shards
 * @param copies queries the leader of a copy of a partition
 * @param minInSync returns min.insync.replicas of a topic
 * @param quorum queries the active controller
 * @param health returns the problems that this broker finds in its metrics
 * @param diskPercent measures the fullest disk
 * @param gateways the listeners whose clients can reach only this broker
 * @param background a small pool for requests that scan all topics
 */
public record OperatorHandlers(
        int nodeId,
        MetadataSource metadata,
        Authorizer authorizer,
        PoolPolicy pools,
        Supplier<CompletableFuture<List<ShardStatus>>> shards,
        Function<MoveRequest, CompletableFuture<MoveResponse>> copies,
        ToIntBiFunction<ClusterImage, TopicImage> minInSync,
        Supplier<CompletableFuture<QuorumInfo>> quorum,
        Supplier<List<HealthIssue>> health,
        IntSupplier diskPercent,
        Set<String> gateways,
        Executor background) {

    /** Adds the APIs of {@link OperatorApis} and the related Kafka APIs. */
    public void addTo(HandlerTable.Builder table) {
        add(table, OperatorApis.DESCRIBE_SHARDS, new DescribeShardsHandler(metadata, authorizer, gateways, background));
        add(table, OperatorApis.DESCRIBE_MOVES, new DescribeMovesHandler(metadata, authorizer, copies, background));
        add(table, OperatorApis.SHARD_STATS, new ShardStatsHandler(nodeId, shards));
        add(table, OperatorApis.RESTART_CHECK, new RestartCheckHandler(metadata, minInSync, quorum, background));
        add(table, OperatorApis.DESCRIBE_HEALTH, new DescribeHealthHandler(metadata, health, diskPercent, background));
        add(table, OperatorApis.SUBMIT_COMMAND, new OperatorCommandHandler(metadata, pools));
        table.kafka(ApiKeys.UNREGISTER_BROKER, new UnregisterBrokerHandler(metadata))
                .kafka(ApiKeys.UPDATE_FEATURES, new UpdateFeaturesHandler(metadata));
    }

    private static void add(HandlerTable.Builder table, short key, ApiHandler handler) {
        table.vendor(OperatorApis.api(key), handler);
    }
}
