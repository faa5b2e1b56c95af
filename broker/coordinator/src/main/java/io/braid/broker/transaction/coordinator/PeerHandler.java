package io.braid.broker.transaction.coordinator;

import io.braid.broker.peer.OpenPartitionsRequest;
import io.braid.broker.peer.OpenPartitionsResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.TransactionEndRequest;
import io.braid.broker.peer.TransactionEndResponse;
import io.braid.broker.peer.TransactionJoinRequest;
import io.braid.broker.peer.TransactionJoinResponse;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import io.braid.image.ClusterImage;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Handles transaction requests from other brokers. Thread-safe. */
public final class PeerHandler implements RequestHandler {
    private final Supplier<ClusterImage> image;
    private final LocalParticipants local;
    private final Function<Join, CompletableFuture<Joined>> joins;

    /** @param joins processes a join locally, or reports that another broker is the coordinator */
    PeerHandler(
            Supplier<ClusterImage> image, LocalParticipants local, Function<Join, CompletableFuture<Joined>> joins) {
        this.image = image;
        this.local = local;
        this.joins = joins;
    }

    @Override
    public void handle(RequestContext context) {
        Optional<CompletableFuture<ApiMessage>> response = respond(context.apiKey(), context.body());
        if (response.isEmpty()) {
            context.close("no handler for API key " + context.apiKey());
        } else {
            var unused = response.get().thenAccept(context::reply);
        }
    }

    /**
     * Returns the response, which completes on any thread and never exceptionally, or empty if the API is not a
     * transaction API.
     */
    public Optional<CompletableFuture<ApiMessage>> respond(short apiKey, ApiMessage request) {
        return switch (apiKey) {
            case ReplicationApis.TRANSACTION_JOIN -> Optional.of(join((TransactionJoinRequest) request));
            case ReplicationApis.TRANSACTION_END -> Optional.of(end((TransactionEndRequest) request));
            case ReplicationApis.OPEN_PARTITIONS -> Optional.of(open((OpenPartitionsRequest) request));
            default -> Optional.empty();
        };
    }

    private CompletableFuture<ApiMessage> join(TransactionJoinRequest request) {
        CompletableFuture<Joined> joined = isOurs(request.clusterId())
                ? joins.apply(request.join())
                : CompletableFuture.completedFuture(Joined.failed(Errors.INCONSISTENT_CLUSTER_ID));
        return joined.thenApply(TransactionJoinResponse::new);
    }

    private CompletableFuture<ApiMessage> end(TransactionEndRequest request) {
        CompletableFuture<List<Errors>> ended = isOurs(request.clusterId())
                ? local.end(request.end(), request.recipients())
                : CompletableFuture.completedFuture(
                        Collections.nCopies(request.recipients().size(), Errors.INCONSISTENT_CLUSTER_ID));
        return ended.thenApply(TransactionEndResponse::new);
    }

    private CompletableFuture<ApiMessage> open(OpenPartitionsRequest request) {
        if (!isOurs(request.clusterId())) {
            return CompletableFuture.completedFuture(
                    new OpenPartitionsResponse(Errors.INCONSISTENT_CLUSTER_ID, List.of()));
        }
        return local.open(request.producerId(), request.shards())
                .handle((found, failure) -> failure == null
                        ? new OpenPartitionsResponse(Errors.NONE, found)
                        : new OpenPartitionsResponse(Errors.NOT_LEADER_OR_FOLLOWER, List.of()));
    }

    private boolean isOurs(String clusterId) {
        return clusterId.equals(image.get().clusterId());
    }
}
