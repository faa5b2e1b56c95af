package io.braid.broker.shard;

import io.braid.log.copy.LogSnapshot;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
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
        CompletableFuture<LogHistory> result = new CompletableFuture<>();
        boolean submitted = shards.open().submit(shardId, (host, nowMs) -> {
            if (host.leaderEpoch() == leaderEpoch) {
                result.complete(LogHistory.of(shardId, host.log()));
            } else {
                fail(result, shardId, "is offline or changing its leader");
            }
        });
        if (!submitted) {
            fail(result, shardId, "is offline or overloaded");
        }
        return result;
    }

    /** Pauses the archive, and waits until {@link #take} would succeed. Does not hold commits. */
    public static CompletableFuture<Void> prepare(Shards shards, int shardId, int leaderEpoch) {
        shards.open().submitControl(shardId, (host, nowMs) -> host.archive().pause(nowMs));
        return whenReady(shards, shardId, leaderEpoch, CATALOG_RETRIES, (host, result) -> result.complete(null));
    }

    /** Takes the snapshot, and holds commits for at most {@code leaseMs}. */
    public static CompletableFuture<ShardCut> take(Shards shards, int shardId, int leaderEpoch, long leaseMs) {
        return whenReady(shards, shardId, leaderEpoch, 0, (host, result) -> {
            host.archive().resume();
            if (!host.replica().holdCommits()) {
                fail(result, shardId, "is being cut for another restore point");
                return;
            }
            ShardCut cut = new ShardCut(host);
            after(shards, leaseMs, cut::expire);
            result.complete(cut);
        });
    }

    private static <T> CompletableFuture<T> whenReady(
            Shards shards,
            int shardId,
            int leaderEpoch,
            int retries,
            BiConsumer<ShardHost, CompletableFuture<T>> action) {
        CompletableFuture<T> result = new CompletableFuture<>();
        submit(shards, shardId, leaderEpoch, retries, action, result);
        return result;
    }

    private static <T> void submit(
            Shards shards,
            int shardId,
            int leaderEpoch,
            int retries,
            BiConsumer<ShardHost, CompletableFuture<T>> action,
            CompletableFuture<T> result) {
        boolean submitted = shards.open().submit(shardId, (host, nowMs) -> {
            if (host.leaderEpoch() != leaderEpoch) {
                fail(result, shardId, "is offline or changing its leader");
            } else if (host.archive().isCurrent()) {
                action.accept(host, result);
            } else if (retries > 0) {
                after(
                        shards,
                        CATALOG_RETRY_MS,
                        () -> submit(shards, shardId, leaderEpoch, retries - 1, action, result));
            } else {
                fail(result, shardId, "has not applied the latest catalog of its archive");
            }
        });
        if (!submitted) {
            fail(result, shardId, "is offline or overloaded");
        }
    }

    private static void after(Shards shards, long delayMs, Runnable task) {
        shards.runtime().delayed(delayMs, TimeUnit.MILLISECONDS).execute(task);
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
        CompletableFuture<Void> result = new CompletableFuture<>();
        ShardMessage message = nowMs -> {
            if (!host.run((same, atMs) -> release(result), nowMs)) {
                fail(result, shardId(), "is offline");
            }
        };
        if (!host.thread().submit(message)) {
            fail(result, shardId(), "is overloaded");
        }
        return result;
    }

    private void release(CompletableFuture<Void> result) {
        if (!endHold()) {
            fail(result, shardId(), "resumed commits before all brokers had responded");
        } else if (host.leaderEpoch() != leaderEpoch) {
            fail(result, shardId(), "changed its leader");
        } else {
            host.whenCommitted(snapshot.endLsn(), error -> {
                if (error == Errors.NONE) {
                    result.complete(null);
                } else {
                    fail(result, shardId(), "could not commit: " + error);
                }
            });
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

    private static void fail(CompletableFuture<?> result, int shardId, String problem) {
        result.completeExceptionally(new IOException("shard " + shardId + " " + problem));
    }

    /** Resumes commits and unpins the files. Blocks while the snapshot is being read. */
    @Override
    public void close() {
        expire();
        snapshot.close();
    }
}
