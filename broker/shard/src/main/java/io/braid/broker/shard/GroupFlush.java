package io.braid.broker.shard;

import io.braid.log.config.FlushMode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Requests fsyncs of a shard's log if {@code flush=group}, and otherwise only on demand. One request is in flight at
 * a time, and another follows if more was appended meanwhile. Owned by the shard thread.
 */
final class GroupFlush extends ShardComponent {

    private final List<CompletableFuture<Void>> awaitingCurrent = new ArrayList<>();
    private final List<CompletableFuture<Void>> awaitingNext = new ArrayList<>();
    private boolean requested;

    GroupFlush(ShardHost host) {
        super(host);
    }

    /** Requests an fsync after an append. */
    void request() {
        if ((context.config().flush() == FlushMode.GROUP || !awaitingNext.isEmpty()) && !requested && !host.offline()) {
            requested = true;
            if (!awaitingNext.isEmpty()) {
                awaitingCurrent.addAll(awaitingNext);
                awaitingNext.clear();
            }
            context.flushThread().request(host);
        }
    }

    /** Requests an fsync of all current entries in any mode. The future may never complete if the shard goes offline. */
    CompletableFuture<Void> flushed() {
        if (log.flushedLsn() >= log.nextLsn()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        awaitingNext.add(done);
        request();
        return done;
    }

    /** Requests an fsync if the log has unflushed entries. */
    void requestIfBehind() {
        if (context.config().flush() == FlushMode.GROUP && log.nextLsn() > log.flushedLsn()) {
            request();
        }
    }

    /** Called when the log is durable below {@code lsn}. */
    void onFlushed(long lsn) {
        awaitingCurrent.forEach(done -> done.complete(null));
        awaitingCurrent.clear();
        requested = false;
        if (!host.offline() && (log.nextLsn() > lsn || !awaitingNext.isEmpty())) {
            request();
        }
    }
}
