package io.braid.broker.transaction.coordinator;

import io.braid.broker.handler.Futures;
import io.braid.broker.peer.OpenPartitionsRequest;
import io.braid.broker.peer.OpenPartitionsResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.TransactionEndRequest;
import io.braid.broker.peer.TransactionEndRequest.Recipient;
import io.braid.broker.peer.TransactionEndResponse;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.transaction.OpenPartition;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.transaction.coordinator.Effects.MarkerRequest;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;

/** Calls the participants of a transaction, with one request per leader. Thread-safe. */
record ParticipantCalls(int nodeId, Supplier<ClusterImage> image, LocalParticipants local, PeerCalls peers) {
    private static final Duration MARKER_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    /** Sends a transaction's outcome and reports the results to {@code responses}, once per broker. */
    void sendMarkers(MarkerRequest request, Consumer<MarkerResults> responses) {
        ClusterImage now = image.get();
        List<Participant> leaderless = new ArrayList<>();
        Map<Integer, List<Recipient>> byLeader = new TreeMap<>();
        for (Participant one : request.participants()) {
            Optional<ShardImage> shard = shardOf(one, now);
            if (shard.isEmpty() && (one.kind() != Participant.Kind.SHARD || now.wasRemoved(one.id()))) {
                // The participant was deleted with its topic, so there is nothing to complete.
                responses.accept(request.results(List.of(one), List.of()));
            } else if (shard.isEmpty() || shard.get().leader() == ShardImage.NO_LEADER) {
                // An unknown shard is newer than this broker's image.
                leaderless.add(one);
            } else {
                byLeader.computeIfAbsent(shard.get().leader(), id -> new ArrayList<>())
                        .add(new Recipient(one, shard.get().leaderEpoch()));
            }
        }
        if (!leaderless.isEmpty()) {
            responses.accept(request.results(List.of(), leaderless));
        }
        byLeader.forEach((leader, targets) -> {
            var unused = send(leader, now.clusterId(), request.end(), targets)
                    .thenAccept(errors -> responses.accept(results(request, targets, errors)));
        });
    }

    private static Optional<ShardImage> shardOf(Participant one, ClusterImage now) {
        return one.kind() == Participant.Kind.SHARD
                ? now.shard(one.id())
                : now.topic(Topic.GROUP_METADATA_TOPIC_NAME)
                        .filter(topic -> one.id() < topic.partitionCount())
                        .map(topic -> now.shardOf(topic, one.id()));
    }

    /** Sends the outcome to one leader. The future never completes exceptionally. */
    private CompletableFuture<List<Errors>> send(
            int leader, String clusterId, TransactionEnd end, List<Recipient> targets) {
        if (leader == nodeId) {
            return local.end(end, targets);
        }
        return peers.send(
                        leader,
                        ReplicationApis.TRANSACTION_END,
                        new TransactionEndRequest(clusterId, end, targets),
                        MARKER_TIMEOUT)
                .handle((response, failure) ->
                        failure == null ? ((TransactionEndResponse) response).errors() : List.of());
    }

    private static MarkerResults results(MarkerRequest request, List<Recipient> targets, List<Errors> errors) {
        List<Participant> ended = new ArrayList<>();
        List<Participant> notYet = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            boolean over = i < errors.size() && errors.get(i) == Errors.NONE;
            (over ? ended : notYet).add(targets.get(i).participant());
        }
        return request.results(ended, notYet);
    }

    /**
     * Returns the transaction's partitions, with a placeholder for each shard whose leader is missing or unreachable. Fails with
     * the retriable COORDINATOR_NOT_AVAILABLE only if a broker responds that leadership has moved.
     */
    CompletableFuture<List<OpenPartition>> openPartitions(TransactionState state) {
        ClusterImage now = image.get();
        Map<Integer, List<Integer>> byLeader = new TreeMap<>();
        for (int id : state.participants().shards()) {
            now.shard(id)
                    .ifPresent(shard -> byLeader.computeIfAbsent(shard.leader(), any -> new ArrayList<>())
                            .add(id));
        }
        List<CompletableFuture<List<OpenPartition>>> responses = new ArrayList<>();
        byLeader.forEach(
                (leader, shards) -> responses.add(queryLeader(leader, now.clusterId(), state.producerId(), shards)));
        return Futures.concat(responses).handle((found, failure) -> {
            if (failure != null) {
                throw Errors.COORDINATOR_NOT_AVAILABLE.exception();
            }
            return found;
        });
    }

    private CompletableFuture<List<OpenPartition>> queryLeader(
            int leader, String clusterId, long producerId, List<Integer> shards) {
        if (leader == nodeId) {
            return local.open(producerId, shards);
        }
        List<OpenPartition> unavailable =
                shards.stream().map(OpenPartition::ofUnavailableShard).toList();
        if (leader == ShardImage.NO_LEADER) {
            return CompletableFuture.completedFuture(unavailable);
        }
        return peers.send(
                        leader,
                        ReplicationApis.OPEN_PARTITIONS,
                        new OpenPartitionsRequest(clusterId, producerId, shards),
                        QUERY_TIMEOUT)
                .handle((reply, failure) -> {
                    if (failure != null) {
                        return unavailable;
                    }
                    OpenPartitionsResponse response = (OpenPartitionsResponse) reply;
                    if (response.error() != Errors.NONE) {
                        throw response.error().exception();
                    }
                    return response.partitions();
                });
    }
}
