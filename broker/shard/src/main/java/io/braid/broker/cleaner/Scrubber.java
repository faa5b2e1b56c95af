package io.braid.broker.cleaner;

import io.braid.broker.component.Component;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.replication.LogVerifier;
import io.braid.broker.shard.Shards;
import io.braid.log.LogScrub;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.protocol.runtime.Shutdown;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link LogScrub} of every replica on this broker in turn, on one paced thread. Thread-safe. */
public final class Scrubber implements Component, LogVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    private static final long IDLE_MS = 10_000;
    private static final long STOP_TIMEOUT_MS = 30_000;

    private final Shards shards;
    private final boolean enabled;
    private final long intervalMs;
    private final CleanerThrottle throttle;
    private final LongAdder bytesRead = new LongAdder();
    private final CountDownLatch stop = new CountDownLatch(1);
    private final BlockingQueue<Boolean> wakeups = new ArrayBlockingQueue<>(1);
    private final Thread thread;

    /**
     * Creates a scrubber that is not yet started.
     *
     * @param bytesPerSecond 0 to run only the requested passes, without a limit
     */
    public Scrubber(Shards shards, long bytesPerSecond, long intervalMs) {
        this.shards = shards;
        this.enabled = bytesPerSecond > 0;
        this.intervalMs = intervalMs;
        this.throttle = new CleanerThrottle(
                (double) (enabled ? bytesPerSecond : Long.MAX_VALUE),
                shards.runtime()::nowNs,
                nanos -> stop.await(nanos, TimeUnit.NANOSECONDS));
        this.thread = shards.runtime().thread("braid-scrub", this::run);
    }

    @Override
    public void schedule(Scheduler scheduler) {
        thread.start();
    }

    @Override
    public boolean verify(int shardId, int version) {
        LogScrub log = shards.scrub(shardId).orElse(null);
        if (log != null && log.request(version)) {
            wakeups.offer(true);
        }
        return log != null && log.isVerified(version);
    }

    @Override
    public void suggest(int shardId, int version) {
        if (enabled) {
            verify(shardId, version);
        }
    }

    public long bytesRead() {
        return bytesRead.sum();
    }

    public long pendingBytes() {
        return logs().stream().mapToLong(LogScrub::pendingBytes).sum();
    }

    private List<LogScrub> logs() {
        return shards.ids().stream().flatMap(id -> shards.scrub(id).stream()).toList();
    }

    private void run() {
        try {
            boolean busy = false;
            while (true) {
                wakeups.poll(busy ? 1 : Math.min(IDLE_MS, intervalMs), TimeUnit.MILLISECONDS);
                if (stop.getCount() == 0) {
                    return;
                }
                List<LogScrub> all = logs();
                List<LogScrub> requested =
                        all.stream().filter(LogScrub::isRequested).toList();
                busy = false;
                for (LogScrub log : requested.isEmpty() && enabled ? all : requested) {
                    busy |= step(log);
                }
            }
        } catch (InterruptedException | InterruptedIOException e) {
            // close() has stopped the scrubber.
        }
    }

    private boolean step(LogScrub log) throws InterruptedIOException {
        try {
            return log.step(this::onRead, intervalMs);
        } catch (InterruptedIOException e) {
            throw e;
        } catch (SegmentDeletedException e) {
            LOG.debug("event=scrub_deferred reason=\"{}\"", e.getMessage());
        } catch (IOException | RuntimeException e) {
            LOG.warn("event=scrub_failed", e);
        }
        return false;
    }

    private void onRead(long bytes) throws InterruptedIOException {
        throttle.spend(bytes);
        bytesRead.add(bytes);
    }

    /** Ends the running step and waits for it. Call this before closing the shards. */
    @Override
    public void close() {
        stop.countDown();
        wakeups.offer(true);
        Shutdown.join(thread, STOP_TIMEOUT_MS);
    }
}
