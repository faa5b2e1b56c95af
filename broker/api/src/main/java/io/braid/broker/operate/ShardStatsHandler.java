package io.braid.broker.operate;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.broker.operator.ShardStatsResponse;
import io.braid.broker.operator.ShardStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Handles ShardStats, which returns the status of this broker's replicas. */
public final class ShardStatsHandler implements RespondingHandler<ShardStatsRequest, ShardStatsResponse> {
    private final int brokerId;
    private final Authorizer authorizer;
    private final Supplier<CompletableFuture<List<ShardStatus>>> shards;

    /**
     * Creates the handler.
     *
     * @param shards queries each shard on its own thread
     */
    public ShardStatsHandler(
            int brokerId, Authorizer authorizer, Supplier<CompletableFuture<List<ShardStatus>>> shards) {
        this.brokerId = brokerId;
        this.authorizer = authorizer;
        this.shards = shards;
    }

    @Override
    public CompletableFuture<ShardStatsResponse> respond(Caller caller, short version, ShardStatsRequest request) {
        return authorizer.allowsOnCluster(caller, AclOperation.DESCRIBE)
                ? shards.get().thenApply(all -> new ShardStatsResponse(brokerId, all))
                : CompletableFuture.completedFuture(failure(version, request, Errors.CLUSTER_AUTHORIZATION_FAILED));
    }

    @Override
    public ShardStatsResponse failure(short version, ShardStatsRequest request, Errors error) {
        return new ShardStatsResponse(error, error.message());
    }
}
