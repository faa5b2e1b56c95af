package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.TransactionEndRequest;
import io.braid.broker.peer.TransactionEndRequest.Recipient;
import io.braid.broker.peer.TransactionEndResponse;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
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

/** Sends a transaction's outcome to its participants, with one request per leader. Thread-safe. */
final class MarkerSender {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final LocalParticipants local;
    private final PeerCalls peers;

    MarkerSender(int nodeId, Supplier<ClusterImage> image, LocalParticipants local, PeerCalls peers) {
        this.nodeId = nodeId;
        this.image = image;
        this.local = local;
        this.peers = peers;
    }

    /** Sends the outcome and reports the results to {@code responses}, once per broker. */
    void send(Effects.MarkerRequest request, Consumer<MarkerResults> responses) {
        ClusterImage now = image.get();
        List<Participant> leaderless = new ArrayList<>();
        Map<Integer, List<Recipient>> byLeader = new TreeMap<>();
        for (Participant one : request.participants()) {
            Optional<ShardImage> shard = shardOf(one, now);
            if (shard.isEmpty() && (one.kind() != Participant.Kind.SHARD || now.wasRemoved(one.id()))) {
                // The participant was deleted with its topic, so there is nothing to complete.
                responses.accept(new MarkerResults(
                        request.transactionalId(), request.end().stamp(), List.of(one), List.of()));
            } else if (shard.isEmpty() || shard.get().leader() == ShardImage.NO_LEADER) {
                // An unknown shard is newer than this broker's image.
                leaderless.add(one);
            } else {
                byLeader.computeIfAbsent(shard.get().leader(), id -> new ArrayList<>())
                        .add(new Recipient(one, shard.get().leaderEpoch()));
            }
        }
        if (!leaderless.isEmpty()) {
            responses.accept(
                    new MarkerResults(request.transactionalId(), request.end().stamp(), List.of(), leaderless));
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
                        TIMEOUT)
                .handle((response, failure) ->
                        failure == null ? ((TransactionEndResponse) response).errors() : List.of());
    }

    private static MarkerResults results(Effects.MarkerRequest request, List<Recipient> targets, List<Errors> errors) {
        List<Participant> ended = new ArrayList<>();
        List<Participant> notYet = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            boolean over = i < errors.size() && errors.get(i) == Errors.NONE;
            (over ? ended : notYet).add(targets.get(i).participant());
        }
        return new MarkerResults(request.transactionalId(), request.end().stamp(), ended, notYet);
    }

    /** Returns a reply that runs an action once the decision's records are committed, and does nothing on failure. */
    static <T> Reply<T> whenCommitted(Consumer<T> action) {
        return new Reply<>() {
            @Override
            public void send(T description) {
                action.accept(description);
            }

            @Override
            public void fail(Errors error) {}
        };
    }
}
