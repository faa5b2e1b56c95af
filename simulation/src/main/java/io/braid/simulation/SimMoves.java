package io.braid.simulation;

import io.braid.broker.move.CarriedState;
import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.move.MoveWork;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.broker.shard.ShardMoves;
import io.braid.broker.shard.SimulatedMovedBatches;
import io.braid.controller.Command;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.image.Location;
import io.braid.image.ShardImage;
import io.braid.log.table.PartitionTable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Connects a broker's production movers to the simulated network and controllers. Modeled on {@code MoveRole}. */
final class SimMoves implements MoveEnvironment {
    private static final long TIMEOUT_MS = 2_500;
    private static final int LARGE_CHUNK_BYTES = 1 << 20;

    private static final CarriedState NO_STATE = new CarriedState() {
        @Override
        public CompletableFuture<byte[]> suspend(Uuid topicId, Location source) {
            return CompletableFuture.completedFuture(new byte[0]);
        }

        @Override
        public void resume(Uuid topicId, Location source) {}

        @Override
        public CompletableFuture<Void> replace(Uuid topicId, Location copy, byte[] state) {
            return CompletableFuture.completedFuture(null);
        }
    };

    private final SimCluster cluster;
    private final SimBroker broker;
    private final MoveWork work = new MoveWork();

    SimMoves(SimCluster cluster, SimBroker broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    /** Creates the mover of a replica. */
    ShardMoves open(SimShard shard) {
        ShardMoves.Paths paths = new ShardMoves.Paths(
                (row, from, end, maxBytes) -> read(shard.store(), row, from, end, maxBytes),
                Runnable::run,
                shard::append,
                shard::append,
                shard::flushed);
        ShardMoves moves = new ShardMoves(shard, shard.store(), shard.replica(), shard.participation(), paths, this);
        shard.replica().onMoves(cluster.bugs.restrictions(moves));
        return moves;
    }

    /** Called before the shards apply an image. */
    void onImage(ClusterImage image) {
        work.apply(image)
                .forEach(shardId ->
                        broker.submit(() -> movesOf(shardId).ifPresent(moves -> moves.poll(broker.clock.wallMs()))));
    }

    private Optional<ShardMoves> movesOf(int shardId) {
        return Optional.ofNullable(broker.shard(shardId)).flatMap(SimShard::moves);
    }

    private CompletableFuture<byte[]> read(SimStore store, int row, long from, long end, int maxBytes) {
        PartitionTable table = store.partitions();
        Partition stored = new Partition(new Uuid(table.topicIdMsb(row), table.topicIdLsb(row)), table.partition(row));
        long compactedEnd = store.disk().compacted().ends().getOrDefault(stored, 0L);
        byte[] batches =
                SimulatedMovedBatches.read(SimPartitionView.of(store, stored, row), compactedEnd, from, end, maxBytes);
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        Executor reader = misbehaves(30) ? broker::inBackground : broker::submit;
        reader.execute(() -> result.complete(batches));
        return result;
    }

    @Override
    public ClusterImage image() {
        return broker.session().image();
    }

    @Override
    public MoveWork work() {
        return work;
    }

    @Override
    public CarriedState carried() {
        return cluster.workload(QueueWorkload.class)
                .filter(queues -> !cluster.bugs.is(Bug.MOVE_WITHOUT_QUEUES))
                .map(queues -> queues.on(broker).carried())
                .orElse(NO_STATE);
    }

    @Override
    public CompletableFuture<?> submit(MoveStep step) {
        return broker.transactions().metadata().submit(new Command.MovePartitions(List.of(step)));
    }

    @Override
    public CompletableFuture<MoveResponse> send(MoveRequest request) {
        int leader = image().shard(request.location().shardId())
                .map(ShardImage::leader)
                .orElse(ShardImage.NO_LEADER);
        if (leader == ShardImage.NO_LEADER) {
            return CompletableFuture.completedFuture(new MoveResponse(Errors.LEADER_NOT_AVAILABLE));
        }
        CompletableFuture<MoveResponse> result = new CompletableFuture<>();
        cluster.network.<SimBroker, MoveResponse>call(
                broker,
                leader,
                () -> cluster.broker(leader),
                (target, respond) -> cluster.workload(MoveWorkload.class)
                        .orElseThrow()
                        .on(target)
                        .serve(request, respond),
                TIMEOUT_MS,
                result::complete,
                () -> result.complete(new MoveResponse(Errors.NETWORK_EXCEPTION)));
        return result;
    }

    private void serve(MoveRequest request, Consumer<MoveResponse> respond) {
        movesOf(request.location().shardId())
                .ifPresentOrElse(
                        moves -> moves.handle(request, respond, broker.clock.wallMs()),
                        () -> respond.accept(new MoveResponse(Errors.NOT_LEADER_OR_FOLLOWER)));
    }

    @Override
    public int minInSyncReplicas(Uuid topicId) {
        return cluster.settings.minInSync();
    }

    @Override
    public Optional<Allowance> reserve(Uuid topicId, int partition, boolean urgent) {
        int maxBytes = misbehaves(50) ? (int) cluster.chance.between(1, 400) : LARGE_CHUNK_BYTES;
        return !urgent && misbehaves(15) ? Optional.empty() : Optional.of(new Allowance(maxBytes, copied -> {}));
    }

    private boolean misbehaves(int percent) {
        return !cluster.healed() && cluster.chance.percent(percent);
    }
}
