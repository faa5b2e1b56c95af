package io.braid.broker;

import io.braid.broker.archive.backup.ArrivalMarks;
import io.braid.broker.component.Component;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.move.CarriedState;
import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.move.MoveWork;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.replication.Throttle;
import io.braid.broker.shard.ShardMoves;
import io.braid.controller.Command;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.config.Durability;
import io.braid.protocol.memory.MemoryShare;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Connects the shards' partition moves to the controllers and to other brokers, and limits their rate and memory. Thread-safe. */
final class MoveRole implements MoveEnvironment, Component {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_CHUNK_BYTES = 2 << 20;

    private final BrokerContext node;
    private final Supplier<CarriedState> carried;
    /** Delivers local responses, because two shard threads must never wait for room in each other's queues. */
    private final Executor responses;

    private final CopySettings settings;

    private final MoveWork work = new MoveWork();
    private final Throttle all = new Throttle(Long.MAX_VALUE);
    private final Throttle named = new Throttle(Long.MAX_VALUE, Optional.of(all));
    private final AtomicLong freeBytes = new AtomicLong(MemoryShare.PARTITION_MOVES.bytes());

    MoveRole(BrokerContext node, Supplier<CarriedState> carried, Executor responses) {
        this.node = node;
        this.carried = carried;
        this.responses = responses;
        this.settings = new CopySettings(node.config());
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.MOVE, MoveRequest.class, this::serve);
    }

    @Override
    public void beforeImage(ClusterImage image) {
        all.rate(settings.of(image).bytesPerSecond(), node.runtime().nowNs());
        named.rate(settings.namedBytesPerSecond(image), node.runtime().nowNs());
        work.apply(image).forEach(shardId -> node.shards().moves(shardId, ShardMoves::poll));
    }

    private CompletableFuture<MoveResponse> serve(MoveRequest request) {
        CompletableFuture<MoveResponse> response = node.shards().serve(request);
        return node.runtime()
                .completeOnTimeout(response, new MoveResponse(Errors.REQUEST_TIMED_OUT), TIMEOUT.toMillis());
    }

    @Override
    public ClusterImage image() {
        return node.metadata().image();
    }

    @Override
    public MoveWork work() {
        return work;
    }

    @Override
    public CarriedState carried() {
        return carried.get();
    }

    @Override
    public CompletableFuture<?> submit(MoveStep step) {
        return node.metadata().submit(new Command.MovePartitions(List.of(step)));
    }

    @Override
    public CompletableFuture<MoveResponse> send(MoveRequest request) {
        int leader = image().shard(request.location().shardId())
                .map(ShardImage::leader)
                .orElse(ShardImage.NO_LEADER);
        if (leader == ShardImage.NO_LEADER) {
            return CompletableFuture.completedFuture(new MoveResponse(Errors.LEADER_NOT_AVAILABLE));
        }
        return leader == node.id()
                ? serve(request).thenApplyAsync(response -> response, responses)
                : node.peers()
                        .send(leader, ReplicationApis.MOVE, request, TIMEOUT)
                        .handle((response, failure) ->
                                failure == null ? (MoveResponse) response : new MoveResponse(Errors.NETWORK_EXCEPTION));
    }

    @Override
    public CompletableFuture<Void> markArrival(int shardId, int leaderEpoch, long lsn) {
        if (lsn == 0 || !node.config().remoteStorage().enabled()) {
            return CompletableFuture.completedFuture(null);
        }
        return node.metadata()
                .submit(new ArrivalMarks(image()).add(shardId, leaderEpoch, lsn))
                .thenAccept(result -> result.error().maybeThrow());
    }

    @Override
    public Durability durability(Uuid topicId) {
        return node.durability(topicId);
    }

    @Override
    public Optional<Allowance> reserve(Uuid topicId, int partition, boolean urgent) {
        Throttle throttle = isNamed(topicId, partition) ? named : all;
        if (!urgent && (freeBytes.get() <= 0 || throttle.delayNs(node.runtime().nowNs()) > 0)) {
            return Optional.empty();
        }
        int maxBytes = urgent ? MAX_CHUNK_BYTES : throttle.chunkBytes(MAX_CHUNK_BYTES);
        freeBytes.addAndGet(-maxBytes);
        return Optional.of(new Allowance(maxBytes, copied -> {
            freeBytes.addAndGet(maxBytes);
            throttle.add(copied, node.runtime().nowNs());
        }));
    }

    /** Returns whether {@code follower.replication.throttled.replicas} names any replica of a partition. */
    private boolean isNamed(Uuid topicId, int partition) {
        ClusterImage image = image();
        return image
                .topic(topicId)
                .map(topic -> image.settings(topic).get(TopicKeys.FOLLOWER_THROTTLED_REPLICAS.name()))
                .stream()
                .flatMap(replicas -> Arrays.stream(replicas.split(",", -1)))
                .map(String::strip)
                .anyMatch(replica -> replica.equals("*") || replica.startsWith(partition + ":"));
    }
}
