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

/**
 * Handles ShardStats, which returns the status of this broker's replicas.
 *
 * @param shards queries each shard on its own thread
 */
public record ShardStatsHandler(int brokerId, Supplier<CompletableFuture<List<ShardStatus>>> shards)
        implements RespondingHandler<ShardStatsRequest, ShardStatsResponse> {
    @Override
    public CompletableFuture<ShardStatsResponse> respond(Caller caller, short version, ShardStatsRequest request) {
        return shards.get().thenApply(all -> new ShardStatsResponse(brokerId, all));
    }

    @Override
    public ShardStatsResponse failure(short version, ShardStatsRequest request, Errors error) {
        return new ShardStatsResponse(error, error.message());
    }
}
