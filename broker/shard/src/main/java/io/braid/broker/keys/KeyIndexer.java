package io.braid.broker.keys;

import io.braid.broker.component.Component;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.shard.Shards;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.keys.Decompressor;
import io.braid.log.keys.KeyIndex;
import io.braid.log.keys.KeySnapshot;
import io.braid.log.remote.NotCachedException;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.runtime.Shutdown;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the key indexes of this broker's replicas up to date. One thread follows the logs, and another builds and merges.
 * Both poll, so appends wake nobody, and both start only when the broker first has an index. Thread-safe.
 */
public final class KeyIndexer implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(KeyIndexer.class);

    private static final long POLL_MS = 100;
    private static final long UNUSED_POLL_MS = 1000;

    private static final long QUIET_AFTER_MS = 3000;
    private static final long RETRY_MS = 5000;
    private static final long SNAPSHOT_TIMEOUT_MS = 5000;
    private static final long STOP_TIMEOUT_MS = 1000;

    /** The sums over this broker's indexes, except that the progress is that of the least advanced build. */
    public record Totals(long entries, long sizeBytes, long runs, long building, long buildPercent, long failing) {
        public static final Totals NONE = new Totals(0, 0, 0, 0, 100, 0);
    }

    /** One step of work on a shard. Returns whether more is ready. */
    @FunctionalInterface
    private interface Step {
        boolean run(int shard, KeyIndex index) throws IOException;
    }

    private final NodeRuntime runtime;
    private final Shards shards;
    private final IndexedTopics topics;
    private final Worker follower;
    private final Worker maintainer;

    /** Used instead of an interrupt, which would close the log's file channel during a read. */
    private final CountDownLatch stop = new CountDownLatch(1);

    /** The reported reason why each shard's index cannot be built or merged. Written by the maintaining thread. */
    private final Map<Integer, String> buildFailures = new ConcurrentHashMap<>();

    private boolean scheduled;
    private boolean started;

    /** @param images supplies the broker's latest image */
    public KeyIndexer(
            Shards shards, Supplier<ClusterImage> images, TopicSettingsCache settings, Decompressor decompressor) {
        this.runtime = shards.runtime();
        this.shards = shards;
        this.topics = new IndexedTopics(images, settings, decompressor);
        this.follower = new Worker("braid-key-index", this::follow, false);
        this.maintainer = new Worker("braid-key-merge", this::maintain, true);
        shards.keyPolicy(topics);
    }

    @Override
    public void onImage(ClusterImage image, Optional<ImageChanges> changes) {
        topics.apply(image, changes);
        if (!topics.shards().isEmpty()) {
            startIfNeeded();
        }
    }

    @Override
    public void schedule(Scheduler scheduler) {
        synchronized (this) {
            scheduled = true;
        }
        startIfNeeded();
    }

    private synchronized void startIfNeeded() {
        if (scheduled && !started && (!topics.shards().isEmpty() || indexes().anyMatch(KeyIndex::exists))) {
            started = true;
            follower.start();
            maintainer.start();
        }
    }

    private Stream<KeyIndex> indexes() {
        return shards.ids().stream().flatMap(shard -> shards.keyIndex(shard).stream());
    }

    public Totals totals() {
        List<KeyIndex.Status> all =
                indexes().filter(KeyIndex::exists).map(KeyIndex::status).toList();
        Set<Integer> failing = new HashSet<>(buildFailures.keySet());
        failing.addAll(follower.retryAtMs.keySet());
        failing.addAll(maintainer.retryAtMs.keySet());
        failing.retainAll(shards.ids());
        return new Totals(
                all.stream().mapToLong(KeyIndex.Status::entries).sum(),
                all.stream().mapToLong(KeyIndex.Status::sizeBytes).sum(),
                all.stream().mapToLong(KeyIndex.Status::runs).sum(),
                all.stream().filter(status -> status.buildPercent() < 100).count(),
                all.stream().mapToLong(KeyIndex.Status::buildPercent).min().orElse(100),
                failing.size());
    }

    private boolean follow(int shard, KeyIndex index) throws IOException {
        if (!topics.shards().contains(shard)) {
            index.remove();
            return false;
        }
        Optional<KeySnapshot> log = snapshot(shard, false);
        return log.isPresent() && log.get().index().follow(log.get(), runtime.steadyMs());
    }

    private boolean maintain(int shard, KeyIndex index) throws IOException {
        Optional<KeySnapshot> log = index.exists() ? snapshot(shard, true) : Optional.empty();
        boolean more = log.isPresent() && log.get().index().maintain(log.get(), runtime.steadyMs());
        Optional<String> failure = index.failure();
        if (failure.isEmpty()) {
            buildFailures.remove(shard);
        } else if (!failure.get().equals(buildFailures.put(shard, failure.get()))) {
            LOG.error("event=key_index_failed shard={} reason=\"{}\"", shard, failure.get());
        }
        return more;
    }

    private Optional<KeySnapshot> snapshot(int shard, boolean forMaintenance) {
        CompletableFuture<Optional<KeySnapshot>> log = shards.keySnapshot(shard, forMaintenance);
        return log.isDone()
                ? log.join()
                : runtime.completeOnTimeout(log, Optional.empty(), SNAPSHOT_TIMEOUT_MS)
                        .join();
    }

    /** Stops the threads. Closing a log ends a merge that is still running. */
    @Override
    public void close() {
        synchronized (this) {
            scheduled = false;
        }
        stop.countDown();
        follower.join();
        maintainer.join();
    }

    /** A thread that visits the shards in turn. */
    private final class Worker {
        private final String name;
        private final Step step;

        /** Whether the thread rests after each step for as long as it has worked, up to the polling interval. */
        private final boolean throttled;

        /** The shards whose last step failed. */
        private final Map<Integer, Long> retryAtMs = new ConcurrentHashMap<>();

        private volatile Thread thread;
        private long workedMs;

        Worker(String name, Step step, boolean throttled) {
            this.name = name;
            this.step = step;
            this.throttled = throttled;
        }

        void start() {
            thread = runtime.thread(name, this::run);
            thread.start();
        }

        private void run() {
            try {
                while (!stop.await(visitShards(), TimeUnit.MILLISECONDS)) {}
            } catch (InterruptedException e) {
                // The node is stopping.
            }
        }

        /** Returns the time until the next round. */
        private long visitShards() throws InterruptedException {
            long pauseMs = UNUSED_POLL_MS;
            for (int shard : shards.ids()) {
                KeyIndex index = shards.keyIndex(shard).orElse(null);
                long startMs = runtime.steadyMs();
                if (index == null || !(index.exists() || topics.shards().contains(shard))) {
                    retryAtMs.remove(shard);
                    buildFailures.remove(shard);
                } else if (startMs < retryAtMs.getOrDefault(shard, startMs) || !visit(shard, index)) {
                    pauseMs = Math.min(pauseMs, POLL_MS);
                } else {
                    pauseMs = 0;
                    long restMs = throttled ? Math.min(POLL_MS, runtime.steadyMs() - startMs) : 0;
                    if (stop.await(Math.max(1, restMs), TimeUnit.MILLISECONDS)) {
                        break;
                    }
                }
            }
            long nowMs = runtime.steadyMs();
            if (pauseMs == 0) {
                workedMs = nowMs;
            }
            // Reads catch the index up themselves, so a quiet node can notice new records late.
            return nowMs - workedMs > QUIET_AFTER_MS ? UNUSED_POLL_MS : pauseMs;
        }

        private boolean visit(int shard, KeyIndex index) {
            try {
                boolean more = step.run(shard, index);
                retryAtMs.remove(shard);
                return more;
            } catch (SegmentDeletedException | ClosedChannelException | NotCachedException e) {
                LOG.debug("event=key_index_deferred shard={} reason=\"{}\"", shard, e.getMessage());
            } catch (IOException | RuntimeException e) {
                if (retryAtMs.put(shard, runtime.steadyMs() + RETRY_MS) == null) {
                    LOG.error("event=key_index_failed shard={} reason=\"{}\"", shard, e.getMessage(), e);
                }
            }
            return false;
        }

        void join() {
            if (thread != null) {
                Shutdown.join(thread, STOP_TIMEOUT_MS);
            }
        }
    }
}
