package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardComponent;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Schedules the maintenance of a shard's log. The shard thread, which owns this object, polls for due work, and long
 * jobs run in the background. The log must not be closed before {@link #awaitJobs} has returned.
 */
final class LogMaintenance extends ShardComponent<ShardHost> {
    /** The number of inline batches after which the shard thread polls without waiting for its timer. */
    private static final int BATCHES_PER_POLL = 1024;

    /** The time for which a new leader that is alone in the ISR keeps its entries for the running followers. */
    private static final long REJOIN_MS = 30_000;

    private final AtomicInteger jobs = new AtomicInteger(); // Running and queued jobs.

    /** Whether writes wait for a flush, whose next step must then start without waiting for a timer. */
    private volatile boolean urgent;

    private int batchesSincePoll;

    LogMaintenance(ShardHost host) {
        super(host);
    }

    /** Submits the due work to the background executor. */
    void poll(long nowMs) {
        batchesSincePoll = 0;
        // Followers that fall behind rewritten entries need a copy of the log, which a damaged leader cannot give them.
        if (!replica.awaitsFollowers(Long.MIN_VALUE)
                || !(replica.awaitsFollowers(nowMs - REJOIN_MS) || log.damage().isDamaged())) {
            log.rewriteBelow(replica.rewriteBelowLsn());
        }
        Optional<Runnable> job = log.pollMaintenance(nowMs);
        boolean behind = log.isFlushBehind();
        if (behind != urgent) {
            urgent = behind;
        }
        job.ifPresent(this::inBackground);
    }

    /** Submits only the work that the next appends depend on, and leaves the rest to the shard thread. */
    void onInlineAppend(int batches, long nowMs) {
        log.pollTail(nowMs).ifPresent(this::inBackground);
        batchesSincePoll += batches;
        if (batchesSincePoll >= BATCHES_PER_POLL) {
            batchesSincePoll = 0;
            requestPoll();
        }
    }

    /** Any thread. */
    private void requestPoll() {
        host.submit(nowMs -> host.markDirty());
    }

    private void inBackground(Runnable job) {
        host.thread().keepTicking();
        jobs.incrementAndGet();
        context.background().execute(() -> {
            try {
                job.run();
                if (urgent) {
                    requestPoll();
                }
            } finally {
                jobs.decrementAndGet();
            }
        });
    }

    /** Waits for the background jobs. Called from another thread, after the last {@link #poll}. */
    void awaitJobs() throws InterruptedException {
        while (jobs.get() > 0) {
            Thread.sleep(5);
        }
    }
}
