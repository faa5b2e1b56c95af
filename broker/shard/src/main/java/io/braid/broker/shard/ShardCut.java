package io.braid.broker.shard;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.braid.broker.shard.ShardCall.Delivery;
import io.braid.log.copy.LogSnapshot;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * A leader's snapshot for a restore point. The shard commits no later entry until the cut is released or its lease
 * expires. Shards affect each other only through committed entries, so cuts that are all held at one moment are
 * consistent: none contains an effect whose cause is missing from another.
 *
 * <p>Thread-safe. Futures complete on the shard thread, and fail with an {@link IOException}.
 */
public final class ShardCut implements AutoCloseable {
    /** With the delay below, a preparation waits up to 8 s for the leader to apply its latest catalog. */
    private static final int CATALOG_RETRIES = 160;

    private static final long CATALOG_RETRY_MS = 50;
    private static final String UNAVAILABLE = "is offline or overloaded";

    private final ShardHost host;
    private final int leaderEpoch;
    private final LogSnapshot snapshot;
    private final LogHistory.End end;
    private boolean held = true; // Owned by the shard thread.

    private ShardCut(ShardHost host) {
        this.host = host;
        this.leaderEpoch = host.leaderEpoch();
        this.snapshot = host.log().snapshot();
        this.end = LogHistory.of(host.shardId(), host.log()).end();
    }

    /** Returns the history of a leader's log, without affecting the shard. */
    public static CompletableFuture<LogHistory> history(Shards shards, int shardId, int leaderEpoch) {
        return onLeader(shards, shardId, leaderEpoch, host -> completedFuture(LogHistory.of(shardId, host.log())));
    }

    /** Pauses the archive, and waits until {@link #take} would succeed. Does not hold commits. */
    public static CompletableFuture<Void> prepare(Shards shards, int shardId, int leaderEpoch) {
        shards.open().submitControl(shardId, (host, nowMs) -> host.archive().pause(nowMs));
        return whenReady(shards, shardId, leaderEpoch, CATALOG_RETRIES, host -> completedFuture(null));
    }

    /** Takes the snapshot, and holds commits for at most {@code leaseMs}. */
    public static CompletableFuture<ShardCut> take(Shards shards, int shardId, int leaderEpoch, long leaseMs) {
        return whenReady(shards, shardId, leaderEpoch, 0, host -> {
            host.archive().resume();
            if (!host.replica().holdCommits()) {
                return failed(shardId, "is being cut for another restore point");
            }
            ShardCut cut = new ShardCut(host);
            shards.runtime().delayed(leaseMs, TimeUnit.MILLISECONDS).execute(cut::expire);
            return completedFuture(cut);
        });
    }

    private static <T> CompletableFuture<T> whenReady(
            Shards shards,
            int shardId,
            int leaderEpoch,
            int retries,
            Function<ShardHost, CompletableFuture<T>> action) {
        return onLeader(shards, shardId, leaderEpoch, host -> {
            if (host.archive().isCurrent()) {
                return action.apply(host);
            }
            if (retries == 0) {
                return failed(shardId, "has not applied the latest catalog of its archive");
            }
            Executor later = shards.runtime().delayed(CATALOG_RETRY_MS, TimeUnit.MILLISECONDS);
            return completedFuture(retries - 1)
                    .thenComposeAsync(left -> whenReady(shards, shardId, leaderEpoch, left, action), later);
        });
    }

    private static <T> CompletableFuture<T> onLeader(
            Shards shards, int shardId, int leaderEpoch, Function<ShardHost, CompletableFuture<T>> action) {
        Function<ShardHost, CompletableFuture<T>> ifLeading = host -> host.leaderEpoch() == leaderEpoch
                ? action.apply(host)
                : failed(shardId, "is offline or changing its leader");
        return shards.open()
                .query(shardId, ifLeading.andThen(Optional::of))
                .thenCompose(result -> result.orElseGet(() -> failed(shardId, UNAVAILABLE)));
    }

    public int shardId() {
        return host.shardId();
    }

    public LogHistory.End end() {
        return end;
    }

    public LogSnapshot snapshot() {
        return snapshot;
    }

    /** Resumes commits, and completes once the snapshot is committed. Fails if the hold has not lasted until now. */
    public CompletableFuture<Void> release() {
        CompletableFuture<Optional<String>> problem = new CompletableFuture<>();
        new ShardCall<>(Optional.of(UNAVAILABLE), problem::complete)
                .submit(host, Delivery.QUEUED, (same, respond, nowMs) -> release(respond));
        return problem.thenCompose(found -> found.isEmpty() ? completedFuture(null) : failed(shardId(), found.get()));
    }

    private void release(Consumer<Optional<String>> problem) {
        if (!endHold()) {
            problem.accept(Optional.of("resumed commits before all brokers had responded"));
        } else if (host.leaderEpoch() != leaderEpoch) {
            problem.accept(Optional.of("changed its leader"));
        } else {
            host.whenCommitted(
                    snapshot.endLsn(),
                    error -> problem.accept(
                            error == Errors.NONE ? Optional.empty() : Optional.of("could not commit: " + error)));
        }
    }

    /** Must not block the JDK's timer thread, and must succeed even if the shard's queue is full. */
    private void expire() {
        host.thread().submitControl(nowMs -> host.run((same, atMs) -> endHold(), nowMs));
    }

    /** Returns whether commits were still held. */
    private boolean endHold() {
        if (!held) {
            return false;
        }
        held = false;
        host.replica().releaseCommits();
        host.markDirty();
        return true;
    }

    private static <T> CompletableFuture<T> failed(int shardId, String problem) {
        return CompletableFuture.failedFuture(new IOException("shard " + shardId + " " + problem));
    }

    /** Resumes commits and unpins the files. Blocks while the snapshot is being read. */
    @Override
    public void close() {
        expire();
        snapshot.close();
    }
}
