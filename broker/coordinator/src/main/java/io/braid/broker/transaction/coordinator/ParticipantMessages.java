package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.TransactionEndRequest;
import io.braid.broker.peer.TransactionEndRequest.Told;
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

/** Sends a transaction's outcome to its participants, with one message per leading broker. Thread-safe. */
final class ParticipantMessages {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final LocalParticipants here;
    private final PeerCalls peers;

    ParticipantMessages(int nodeId, Supplier<ClusterImage> image, LocalParticipants here, PeerCalls peers) {
        this.nodeId = nodeId;
        this.image = image;
        this.here = here;
        this.peers = peers;
    }

    /** Sends the outcome and reports the results to {@code answers}, once per broker. */
    void tell(Effects.Order order, Consumer<ParticipantsAnswered> answers) {
        ClusterImage now = image.get();
        List<Participant> unled = new ArrayList<>();
        Map<Integer, List<Told>> byLeader = new TreeMap<>();
        for (Participant one : order.to()) {
            Optional<ShardImage> shard = shardOf(one, now);
            if (shard.isEmpty()) {
                // The participant was deleted with its topic, so there is nothing to complete.
                answers.accept(new ParticipantsAnswered(
                        order.transactionalId(), order.end().stamp(), List.of(one), List.of()));
            } else if (shard.get().leader() == ShardImage.NO_LEADER) {
                unled.add(one);
            } else {
                byLeader.computeIfAbsent(shard.get().leader(), id -> new ArrayList<>())
                        .add(new Told(one, shard.get().leaderEpoch()));
            }
        }
        if (!unled.isEmpty()) {
            answers.accept(new ParticipantsAnswered(
                    order.transactionalId(), order.end().stamp(), List.of(), unled));
        }
        byLeader.forEach((leader, told) -> {
            var unused = tell(leader, now.clusterId(), order.end(), told)
                    .thenAccept(errors -> answers.accept(answer(order, told, errors)));
        });
    }

    private static Optional<ShardImage> shardOf(Participant one, ClusterImage now) {
        return one.kind() == Participant.Kind.SHARD
                ? now.shard(one.id())
                : now.topic(Topic.GROUP_METADATA_TOPIC_NAME)
                        .filter(topic -> one.id() < topic.partitionCount())
                        .map(topic -> now.shardOf(topic, one.id()));
    }

    /** Never completes exceptionally. */
    private CompletableFuture<List<Errors>> tell(int leader, String clusterId, TransactionEnd end, List<Told> told) {
        if (leader == nodeId) {
            return here.end(end, told);
        }
        return peers.ask(
                        leader,
                        ReplicationApis.TRANSACTION_END,
                        new TransactionEndRequest(clusterId, end, told),
                        TIMEOUT)
                .handle((answer, failure) -> failure == null ? ((TransactionEndResponse) answer).errors() : List.of());
    }

    private static ParticipantsAnswered answer(Effects.Order order, List<Told> told, List<Errors> errors) {
        List<Participant> ended = new ArrayList<>();
        List<Participant> notYet = new ArrayList<>();
        for (int i = 0; i < told.size(); i++) {
            boolean over = i < errors.size() && errors.get(i) == Errors.NONE;
            (over ? ended : notYet).add(told.get(i).participant());
        }
        return new ParticipantsAnswered(order.transactionalId(), order.end().stamp(), ended, notYet);
    }

    /** Returns a reply that runs an action once its records are committed, and does nothing if they are not. */
    static <T> Reply<T> whenCommitted(Consumer<T> take) {
        return new Reply<>() {
            @Override
            public void send(T what) {
                take.accept(what);
            }

            @Override
            public void fail(Errors error) {}
        };
    }
}
