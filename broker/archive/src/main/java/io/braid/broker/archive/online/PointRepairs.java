package io.braid.broker.archive.online;

import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.shard.Shards;
import io.braid.log.SegmentRestore;
import io.braid.log.damage.DamagedBatch;
import io.braid.log.damage.LogDamage;
import io.braid.log.remote.RemoteWaits;
import io.braid.log.store.ObjectStore;
import io.braid.protocol.runtime.Shutdown;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs this broker's logs from the newest restore points, once no other replica can. Only points have the records that are not archived
 * yet. Thread-safe.
 */
final class PointRepairs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PointRepairs.class);
    private static final int MAX_POINTS = 3;
    private static final long STOP_S = 10;
    private static final long RETRY_MS = 30_000;

    /** Bounds the downloads for damage that no point repairs. */
    private static final long REPEAT_MS = 3_600_000;

    private record Attempt(String damage, long repeatMs) {}

    private final RestoreNode node;
    private final Shards shards;
    private final ExecutorService thread;
    private final AtomicBoolean running = new AtomicBoolean();

    /** The last attempt for each damaged shard. Owned by the thread. */
    private final Map<Integer, Attempt> attempts = new HashMap<>();

    private volatile boolean wasDamaged;

    PointRepairs(RestoreNode node, Shards shards) {
        this.node = node;
        this.shards = shards;
        this.thread = node.runtime().pool("braid-point-repair", 1, 30, new ArrayBlockingQueue<>(1));
    }

    void poll() {
        Map<Integer, LogDamage> damaged = shards.replication().damaged();
        if ((wasDamaged || !damaged.isEmpty()) && !thread.isShutdown() && running.compareAndSet(false, true)) {
            wasDamaged = !damaged.isEmpty();
            thread.execute(() -> {
                try {
                    attempts.keySet().retainAll(damaged.keySet());
                    damaged.forEach(this::attemptIfDue);
                } finally {
                    running.set(false);
                }
            });
        }
    }

    private void attemptIfDue(int shardId, LogDamage damage) {
        Attempt last = attempts.get(shardId);
        String described = damage.describe();
        long nowMs = node.runtime().monotonicMs();
        if (!damage.isBeyondRepair() || (last != null && last.damage.equals(described) && nowMs < last.repeatMs)) {
            return;
        }
        long pauseMs = RETRY_MS;
        try {
            if (!repair(shardId, damage)) {
                damage.onPointsTried();
                pauseMs = REPEAT_MS;
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("event=point_repair_failed shard={} reason=\"{}\"", shardId, RestoreNode.reason(e));
            damage.onPointsTried();
        }
        attempts.put(shardId, new Attempt(described, nowMs + pauseMs));
    }

    /** Tries the newest points. An unreadable one fails the attempt only if no other repairs the log. */
    private boolean repair(int shardId, LogDamage damage) throws IOException {
        ObjectStore store = node.store().orElseThrow();
        List<PointId> ids =
                new RestorePoints(node.runtime(), store, node.image().clusterId()).ids();
        IOException failure = null;
        for (int i = ids.size() - 1; i >= Math.max(0, ids.size() - MAX_POINTS); i--) {
            try {
                if (repair(shardId, damage, RestorePoint.load(store, ids.get(i)))) {
                    return true;
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return false;
    }

    /** Returns whether the log is intact, or is being reopened with restored segments. */
    private boolean repair(int shardId, LogDamage damage, RestorePoint point) throws IOException {
        String name = point.id().name();
        RemoteWaits waits = RemoteWaits.allow(thread::isShutdown);
        try (waits;
                PointShard saved = PointShard.open(node, node.store().orElseThrow(), point, shardId)) {
            for (DamagedBatch batch : damage.batches(Integer.MAX_VALUE)) {
                Optional<ByteBuffer> copy = saved.batchAt(batch.partition(), batch.baseOffset());
                if (copy.isPresent() && damage.patch(batch, copy.get())) {
                    LOG.info("event=batch_repaired_from_point shard={} batch=\"{}\" point={}", shardId, batch, name);
                }
            }
            // A point may have erased records, which an entire segment would bring back.
            if (!damage.isDamaged() || !node.image().erasures().active().isEmpty()) {
                return !damage.isDamaged();
            }
            SegmentRestore restore = RestoreNode.await(
                            shards.inspect(shardId, log -> log.repairs().restoreSegments()))
                    .orElseThrow(() -> new IOException("the log is closed"));
            if (!restore.prepare(saved.sealed(), topicId -> node.image().hasTopic(topicId))) {
                return false;
            }
            if (!RestoreNode.await(shards.replication().reopenWith(shardId, restore))) {
                throw new IOException("the log is closed");
            }
            LOG.warn("event=segments_repaired_from_point shard={} point={}", shardId, name);
            return true;
        }
    }

    @Override
    public void close() {
        Shutdown.drain(thread, STOP_S);
    }
}
