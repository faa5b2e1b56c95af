package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Requests fsyncs of a shard's log for the entries that need them, and on demand. One request is in flight at a
 * time, and another follows if such entries were appended meanwhile. Owned by the shard thread.
 */
final class GroupFlush extends ShardComponent<ShardHost> {

    private final List<CompletableFuture<Void>> awaitingCurrent = new ArrayList<>();
    private final List<CompletableFuture<Void>> awaitingNext = new ArrayList<>();
    private final FlushThread flushThread;
    private boolean requested;

    GroupFlush(ShardHost host, FlushThread flushThread) {
        super(host);
        this.flushThread = flushThread;
    }

    /** Requests an fsync if one is needed. A follower must call this before it reports its position. */
    void request() {
        if (!requested && !host.offline() && (replica.awaitsFlush() || !awaitingNext.isEmpty())) {
            requested = true;
            if (!awaitingNext.isEmpty()) {
                awaitingCurrent.addAll(awaitingNext);
                awaitingNext.clear();
            }
            if (host.thread().isWritingInline() && replica.isSole()) {
                flushThread.requestInline(host);
            } else {
                flushThread.request(host);
            }
        }
    }

    /** Requests an fsync of all current entries. The future may never complete if the shard goes offline. */
    CompletableFuture<Void> flushed() {
        if (log.flushedLsn() >= log.nextLsn()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        awaitingNext.add(done);
        request();
        return done;
    }

    boolean hasWaiters() {
        return !awaitingCurrent.isEmpty();
    }

    /** Called when the requested fsync has completed. */
    void onFlushed() {
        awaitingCurrent.forEach(done -> done.complete(null));
        awaitingCurrent.clear();
        requested = false;
        request();
    }
}
