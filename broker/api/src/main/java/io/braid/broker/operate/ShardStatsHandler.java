package io.braid.broker.operate;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.broker.operator.ShardStatsResponse;
import io.braid.broker.operator.ShardStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/** Handles ShardStats, which returns the status of this broker's replicas. */
public final class ShardStatsHandler implements RespondingHandler<ShardStatsRequest, ShardStatsResponse> {
    private final int brokerId;
    private final Supplier<CompletableFuture<List<ShardStatus>>> shards;

    /**
     * Creates the handler.
     *
     * @param shards queries each shard on its own thread
     */
    public ShardStatsHandler(int brokerId, Supplier<CompletableFuture<List<ShardStatus>>> shards) {
        this.brokerId = brokerId;
        this.shards = shards;
    }

    @Override
    public CompletableFuture<ShardStatsResponse> respond(Caller caller, short version, ShardStatsRequest request) {
        return shards.get().thenApply(all -> new ShardStatsResponse(brokerId, all));
    }

    @Override
    public ShardStatsResponse failure(short version, ShardStatsRequest request, Errors error) {
        return new ShardStatsResponse(error, error.message());
    }
}
