package io.braid.broker;

import io.braid.broker.replication.FollowerShards;
import io.braid.broker.replication.LeaderShards;
import io.braid.broker.replication.SnapshotSource;
import io.braid.broker.replication.SnapshotTarget;
import io.braid.broker.shard.ReplicaInterest;
import io.braid.broker.shard.ShardReplication;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.replica.FetchResult;
import io.braid.broker.shard.replica.FollowerPosition;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.log.SharedLog;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.copy.SnapshotManifest;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/** Adapts this broker's shards to the interfaces that replication uses. Thread-safe. */
final class ReplicatedShards implements LeaderShards, FollowerShards, SnapshotSource.Logs, SnapshotTarget {

    private final ShardReplication replication;

    ReplicatedShards(Shards shards) {

        this.replication = shards.replication();
    }

    @Override
    public void serve(ReplicaFetch fetch, ReplicaInterest interest, Executor reads, Consumer<FetchResult> response) {
        replication.serve(fetch, interest, reads, response);
    }

    @Override
    public boolean acknowledge(ReplicaFetch fetch) {
        return replication.acknowledge(fetch);
    }

    @Override
    public void forget(int shardId, ReplicaInterest interest) {
        replication.forget(shardId, interest);
    }

    @Override
    public void position(int shardId, Consumer<FollowerPosition> position) {
        replication.position(shardId, position);
    }

    @Override
    public void apply(FetchResult response, Consumer<FollowerPosition> position) {
        replication.apply(response, position);
    }

    @Override
    public void applyInline(FetchResult response, Consumer<FollowerPosition> position) {
        replication.applyInline(response, position);
    }

    @Override
    public void snapshot(int shardId, boolean forMove, SnapshotSource.SnapshotCallback found) {
        replication.withLeadersLog(
                shardId,
                log -> snapshot(log, forMove, found),
                () -> found.failed(Errors.NOT_LEADER_OR_FOLLOWER, "this broker does not lead the shard"));
    }

    private static void snapshot(SharedLog log, boolean forMove, SnapshotSource.SnapshotCallback found) {
        try {
            Optional<LogSnapshot> snapshot = forMove ? log.snapshotForMove() : Optional.of(log.snapshot());
            snapshot.map(log.keyIndex()::addTo)
                    .ifPresentOrElse(
                            found::found,
                            () -> found.failed(
                                    Errors.OFFSET_NOT_AVAILABLE, "the leader is verifying the shard's archive"));
        } catch (RuntimeException e) {
            found.failed(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public SnapshotInstall begin(int shardId, SnapshotManifest manifest) throws IOException {
        return replication.beginInstall(shardId, manifest);
    }

    @Override
    public void finish(int shardId, SnapshotInstall install, int leaderEpoch, BooleanSupplier wanted)
            throws IOException {
        replication.finishInstall(shardId, install, leaderEpoch, wanted);
    }
}
