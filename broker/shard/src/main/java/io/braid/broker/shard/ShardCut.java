package io.braid.broker.shard;

import java.util.function.BiConsumer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import java.io.IOException;
import io.braid.log.copy.LogSnapshot;
import java.util.concurrent.TimeUnit;
/**
 * A leader's snapshot for a restore point. The shard commits no later entry until the cut is released or its lease
 * expires. Shards affect each other only through committed entries, so cuts that are all held at one moment are
 * consistent: none contains an effect whose cause is missing from another.
 *
 * <p>Thread-safe. Futures complete on the shard thread, and fail with an {@link IOException}.
 */
public final class ShardCut implements AutoCloseable {
private final ShardHost host;
private final int leaderEpoch;
private final LogSnapshot snapshot;
private boolean held = true; // Owned by the shard thread.

private ShardCut(ShardHost host) {
this.host = host;
this.leaderEpoch = host.leaderEpoch();
this.snapshot = host.log().snapshot();
}

/** Checks that {@link #take} would succeed now, without holding commits. */
public static CompletableFuture<Void> check(Shards shards, int shardId, int leaderEpoch) {
return whenReady(shards, shardId, leaderEpoch, (host, result) -> result.complete(null));
}

/** Takes the snapshot, and holds commits for at most {@code leaseMs}. */
public static CompletableFuture<ShardCut> take(Shards shards, int shardId, int leaderEpoch, long leaseMs) {
return whenReady(shards, shardId, leaderEpoch, (host, result) -> {
if (!host.replica().holdCommits()) {
fail(result, shardId, "is being cut for another restore point");
return;
}
ShardCut cut = new ShardCut(host);
CompletableFuture.delayedExecutor(leaseMs, TimeUnit.MILLISECONDS).execute(() -> host.submit(nowMs -> cut.endHold()));
result.complete(cut);
});
}

private static <T> CompletableFuture<T> whenReady(Shards shards, int shardId, int leaderEpoch, BiConsumer<ShardHost, CompletableFuture<T>> action) {
CompletableFuture<T> result = new CompletableFuture<>();
boolean submitted = shards.open().submit(shardId, (host, nowMs) -> {
if (host.leaderEpoch() != leaderEpoch) {
fail(result, shardId, "is offline or changing its leader");
} else {
action.accept(host, result);
}
});
if (!submitted) { fail(result, shardId, "is offline or overloaded"); }
return result;
}

public int shardId() { return host.shardId(); }

public LogSnapshot snapshot() { return snapshot; }

/** Resumes commits, and completes once the snapshot is committed. Fails if the hold has not lasted until now. */
public CompletableFuture<Void> release() {
CompletableFuture<Void> result = new CompletableFuture<>();
if (!host.thread().submit(nowMs -> release(result))) { fail(result, shardId(), "is overloaded"); }
return result;
}

private void release(CompletableFuture<Void> result) {
if (!endHold()) {
fail(result, shardId(), "resumed commits before all brokers had responded");
} else if (host.leaderEpoch() != leaderEpoch) {
fail(result, shardId(), "changed its leader");
} else {
host.whenCommitted(snapshot.endLsn(), error -> {
if (error == Errors.NONE) { result.complete(null); } else { fail(result, shardId(), "could not commit: " + error); }
});
}
}

/** Returns whether commits were still held. */
private boolean endHold() {
if (!held) { return false; }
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
host.thread().submit(nowMs -> endHold());
snapshot.close();
}
}
