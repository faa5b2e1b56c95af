package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.Parallel;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.handler.Futures;
import io.braid.broker.peer.BackupStepRequest;
import io.braid.broker.peer.BackupStepResponse;
import io.braid.broker.shard.LogHistory;
import io.braid.broker.shard.ShardCut;
import io.braid.broker.shard.ShardMoves;
import io.braid.broker.shard.ShardReplication;
import io.braid.log.catalog.Catalog;
import io.braid.log.damage.LogDamage;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.runtime.NodeClock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Performs the steps of a {@link BackupAttempt} for the shards that this broker leads. Thread-safe. */
final class BackupParticipant implements AutoCloseable {
    /** The longest delay of commits, which occurs only if a broker fails during the cut. */
    static final long LEASE_MS = 1000;

    /** The time after which snapshots are discarded if their upload has not started. */
    private static final long ABANDONED_MS = 60_000;

    /** Identifies a damaged log in the problem of a response, which has no error code. */
    static final String DAMAGED = " is damaged, and has not been repaired: ";

    private static final int MAX_POINTS = 3;
    private static final int PIN_THREADS = 8;
    private static final int UPLOAD_THREADS = 2;

    private record Cuts(long startedNs, List<CompletableFuture<ShardCut>> shards, AtomicBoolean uploading) {
        long ageMs(NodeClock clock) {
            return TimeUnit.NANOSECONDS.toMillis(clock.nowNs() - startedNs);
        }
    }

    private final Backups.Node node;
    private final Supplier<CompletableFuture<Void>> refresh;
    private final Map<PointId, Cuts> points = new ConcurrentHashMap<>();

    /** @param refresh starts a new listing of the points */
    BackupParticipant(Backups.Node node, Supplier<CompletableFuture<Void>> refresh) {
        this.refresh = refresh;
        this.node = node;
    }

    /** Does not block, and the future does not fail. */
    CompletableFuture<BackupStepResponse> handle(BackupStepRequest request) {
        return start(request).exceptionally(failure -> new BackupStepResponse(Backups.reason(failure)));
    }

    private CompletableFuture<BackupStepResponse> start(BackupStepRequest request) {
        PointId id = PointId.parse(request.clusterId(), request.pointId()).orElse(null);
        if (id == null || !id.clusterId().equals(node.metadata().image().clusterId())) {
            return failed("the restore point does not belong to this broker's cluster");
        }
        if (node.store().isEmpty()) {
            return failed(Backups.NO_STORE);
        }
        Cuts cuts = points.get(id);
        return switch (request.step()) {
            case CHECK ->
                points.size() >= MAX_POINTS
                        ? busy()
                        : whenAll(request.shards().stream().map(this::prepare).toList());
            case CUT -> cut(id, request.shards());
            case RELEASE ->
                cuts == null
                        ? discarded()
                        : whenAll(cuts.shards().stream()
                                .map(cut -> cut.thenCompose(ShardCut::release))
                                .toList());
            case UPLOAD ->
                cuts == null || cuts.uploading().getAndSet(true)
                        ? discarded()
                        : Futures.all(cuts.shards())
                                .thenApplyAsync(shards -> upload(id, cuts, shards), Parallel.threads(node.runtime()));
            case HISTORY ->
                Futures.all(request.shards().stream().map(this::history).toList())
                        .thenApply(histories -> listing(histories, LogHistory::write));
            case REFRESH -> refresh.get().thenApply(done -> new BackupStepResponse());
            case ABANDON -> {
                request.shards().forEach(shard -> node.shards().moves(shard.id(), ShardMoves::yieldToBackup));
                if (cuts != null) {
                    Parallel.threads(node.runtime()).execute(() -> discard(id));
                }
                yield CompletableFuture.completedFuture(new BackupStepResponse());
            }
        };
    }

    /** Rejects a damaged log before any shard uploads its snapshot. */
    private CompletableFuture<Void> prepare(BackupStepRequest.Shard shard) {
        LogDamage damage = node.shards().replication().damaged().get(shard.id());
        return damage == null || !damage.preventsCopies()
                ? ShardCut.prepare(node.shards(), shard.id(), shard.leaderEpoch())
                : damaged(shard, damage);
    }

    /** Waits for a repair from the restore points, after which no operator has to release a hold. */
    private CompletableFuture<LogHistory> history(BackupStepRequest.Shard shard) {
        LogDamage damage = node.shards().replication().damaged().get(shard.id());
        return damage == null || !damage.awaitsPoints()
                ? ShardCut.history(node.shards(), shard.id(), shard.leaderEpoch())
                : damaged(shard, damage);
    }

    private <T> CompletableFuture<T> damaged(BackupStepRequest.Shard shard, LogDamage damage) {
        return CompletableFuture.failedFuture(new IOException("the log of shard " + shard.id() + DAMAGED
                + ShardReplication.describe(damage, node.metadata().image()) + "; see braid health"));
    }

    private synchronized CompletableFuture<BackupStepResponse> cut(PointId id, List<BackupStepRequest.Shard> shards) {
        if (points.size() >= MAX_POINTS || points.containsKey(id)) {
            return busy();
        }
        Cuts cuts = new Cuts(
                node.runtime().nowNs(),
                shards.stream()
                        .map(shard -> ShardCut.take(node.shards(), shard.id(), shard.leaderEpoch(), LEASE_MS))
                        .toList(),
                new AtomicBoolean());
        points.put(id, cuts);
        return whenAll(cuts.shards());
    }

    private BackupStepResponse upload(PointId id, Cuts cuts, List<ShardCut> shards) {
        ObjectStore store = node.store().orElseThrow();
        Queue<ShardBackup> uploaded = new ConcurrentLinkedQueue<>();
        try {
            Parallel.forEach(node.runtime(), PIN_THREADS, shards, shard -> pin(store, id, cuts, shard));
            Parallel.forEach(node.runtime(), UPLOAD_THREADS, shards, shard -> {
                try (shard) {
                    uploaded.add(ShardBackup.upload(store, id, shard.shardId(), shard.snapshot(), shard.end()));
                }
            });
        } catch (IOException e) {
            return new BackupStepResponse(Backups.reason(e));
        } finally {
            discard(id);
        }
        return listing(List.copyOf(uploaded), ShardBackup::write);
    }

    private static <T> BackupStepResponse listing(List<T> items, BiConsumer<ByteWriter, T> writer) {
        ByteWriter out = new ByteWriter();
        out.writeList(items, writer);
        return new BackupStepResponse(out.toByteArray());
    }

    /** The sweeper reads the pins one grace period after an object became obsolete, so a late pin protects nothing. */
    private void pin(ObjectStore store, PointId id, Cuts cuts, ShardCut shard) throws IOException {
        Optional<Catalog> catalog = shard.snapshot().catalog();
        if (catalog.isEmpty()) {
            return;
        }
        store.put(
                new ShardKeys(id.clusterId(), shard.shardId())
                        .pin(id.name(), catalog.get().name()),
                ObjectStore.Content.of(new byte[0]));
        long graceMs = node.settings().deleteGraceMs();
        if (cuts.ageMs(node.runtime()) >= graceMs / 2) {
            throw new IOException(
                    "pinning the archive took " + cuts.ageMs(node.runtime()) + " ms, which is not within half of "
                            + RemoteStorageKeys.DELETE_GRACE_MS + "=" + graceMs + "; raise that setting");
        }
    }

    /** Discards the snapshots of attempts whose broker has stopped, because they keep the logs from freeing space. */
    void discardAbandoned() {
        points.forEach((id, cuts) -> {
            if (cuts.ageMs(node.runtime())
                    > (cuts.uploading().get() ? BackupAttempt.UPLOAD_TIMEOUT.toMillis() : ABANDONED_MS)) {
                Parallel.threads(node.runtime()).execute(() -> discard(id));
            }
        });
    }

    /** Closes the snapshots, which also fails their upload. May block. */
    private void discard(PointId id) {
        Cuts cuts = points.remove(id);
        if (cuts != null) {
            for (CompletableFuture<ShardCut> shard : cuts.shards()) {
                var unused = shard.thenAccept(ShardCut::close);
            }
        }
    }

    private static <T> CompletableFuture<BackupStepResponse> whenAll(List<CompletableFuture<T>> shards) {
        return Futures.all(shards).thenApply(done -> new BackupStepResponse());
    }

    private static CompletableFuture<BackupStepResponse> busy() {
        return failed("too many restore points are in progress");
    }

    private static CompletableFuture<BackupStepResponse> discarded() {
        return failed("the snapshots were discarded");
    }

    private static CompletableFuture<BackupStepResponse> failed(String problem) {
        return CompletableFuture.completedFuture(new BackupStepResponse(problem));
    }

    @Override
    public void close() {
        points.keySet().forEach(this::discard);
    }
}
