package io.braid.broker.transaction.coordinator;

import io.braid.broker.peer.OpenPartitionsRequest;
import io.braid.broker.peer.OpenPartitionsResponse;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.TransactionEndRequest;
import io.braid.broker.peer.TransactionEndResponse;
import io.braid.broker.peer.TransactionJoinRequest;
import io.braid.broker.peer.TransactionJoinResponse;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Joined;
import io.braid.image.ClusterImage;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles transaction requests from other brokers. Thread-safe.
 *
 * @param joins processes a join locally, or reports that another broker is the coordinator
 */
record PeerHandler(
        Supplier<ClusterImage> image, LocalParticipants local, Function<Join, CompletableFuture<Joined>> joins) {

    /** Registers the handlers, whose responses complete on any thread and never exceptionally. */
    void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.TRANSACTION_JOIN, TransactionJoinRequest.class, this::join);
        handlers.respond(ReplicationApis.TRANSACTION_END, TransactionEndRequest.class, this::end);
        handlers.respond(ReplicationApis.OPEN_PARTITIONS, OpenPartitionsRequest.class, this::open);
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
