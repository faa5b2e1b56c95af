package io.braid.broker.operate;

import io.braid.broker.access.Authorizer;
import io.braid.broker.handler.ApiHandler;
import io.braid.broker.handler.FunctionHandler;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operator.DescribeHealthRequest;
import io.braid.broker.operator.DescribeHealthResponse;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.RestartCheck;
import io.braid.broker.operator.RestartCheckRequest;
import io.braid.broker.operator.RestartCheckResponse;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.broker.operator.ShardStatsResponse;
import io.braid.broker.operator.ShardStatus;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.config.Durability;
import io.braid.quorum.message.QuorumInfo;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Creates and registers the handlers for operator requests.
 *
 * @param shards returns the status of this broker's shards
 * @param copies queries the leader of a copy of a partition
 * @param durability returns a topic's conditions for acks=all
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
        BiFunction<ClusterImage, TopicImage, Durability> durability,
        Supplier<CompletableFuture<QuorumInfo>> quorum,
        Supplier<List<HealthIssue>> health,
        IntSupplier diskPercent,
        Set<String> gateways,
        Executor background) {

    /** Adds the APIs of {@link OperatorApis} and the related Kafka APIs. */
    public void addTo(HandlerTable.Builder table) {
        add(table, OperatorApis.DESCRIBE_SHARDS, new DescribeShardsHandler(metadata, authorizer, gateways, background));
        add(table, OperatorApis.DESCRIBE_MOVES, new DescribeMovesHandler(metadata, authorizer, copies, background));
        add(
                table,
                OperatorApis.SHARD_STATS,
                new FunctionHandler<>((ShardStatsRequest request) -> shardStats(), ShardStatsResponse::new));
        add(table, OperatorApis.RESTART_CHECK, new FunctionHandler<>(this::restartCheck, RestartCheckResponse::new));
        add(
                table,
                OperatorApis.DESCRIBE_HEALTH,
                new FunctionHandler<>(
                        (DescribeHealthRequest request) -> describeHealth(), DescribeHealthResponse::new));
        add(table, OperatorApis.SUBMIT_COMMAND, new OperatorCommandHandler(metadata, pools));
        table.kafka(ApiKeys.UNREGISTER_BROKER, new UnregisterBrokerHandler(metadata))
                .kafka(ApiKeys.UPDATE_FEATURES, new UpdateFeaturesHandler(metadata));
    }

    private static void add(HandlerTable.Builder table, short key, ApiHandler handler) {
        table.vendor(OperatorApis.api(key), handler);
    }

    /** Returns the status of this broker's replicas. Each shard is queried on its own thread. */
    private CompletableFuture<ShardStatsResponse> shardStats() {
        return shards.get().thenApply(all -> new ShardStatsResponse(nodeId, all));
    }

    /** Runs {@link RestartCheck}, which scans all topics, on the state of this broker and the active controller. */
    private CompletableFuture<RestartCheckResponse> restartCheck(RestartCheckRequest request) {
        return quorum.get()
                .handle((info, failure) -> failure == null ? Optional.of(info) : Optional.<QuorumInfo>empty())
                .thenApplyAsync(
                        info -> {
                            ClusterImage image = metadata.image();
                            return new RestartCheckResponse(RestartCheck.reasons(
                                    image, request.brokerId(), topic -> durability.apply(image, topic), info));
                        },
                        background);
    }

    /** Returns the problems that this broker finds in its own metrics, some of which query the file system. */
    private CompletableFuture<DescribeHealthResponse> describeHealth() {
        long imageVersion = metadata.image().version();
        return CompletableFuture.supplyAsync(
                () -> new DescribeHealthResponse(imageVersion, health.get(), diskPercent.getAsInt()), background);
    }
}
