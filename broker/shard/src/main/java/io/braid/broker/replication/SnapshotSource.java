package io.braid.broker.replication;

import io.braid.broker.peer.ReplicaSnapshotChunkRequest;
import io.braid.broker.peer.ReplicaSnapshotChunkResponse;
import io.braid.broker.peer.ReplicaSnapshotRequest;
import io.braid.broker.peer.ReplicaSnapshotResponse;
import io.braid.broker.shard.LeaderShards;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotManifest;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves shard snapshots: pins the files of a log for a follower and returns their contents. A snapshot is released
 * when its {@link SnapshotLease} ends. Thread-safe; files are read on reader threads.
 */
final class SnapshotSource implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSource.class);
    private static final int MAX_CHUNK_BYTES = 4 << 20;

    /** A snapshot that is pinned for one follower. */
    private record Copy(int brokerId, int shardId, LogSnapshot snapshot, SnapshotLease lease) {
        boolean hasEnded(ClusterImage image, long nowNs) {
            boolean fenced = image.broker(brokerId).map(BrokerImage::fenced).orElse(true);
            return image.shard(shardId)
                    .map(shard -> lease.hasEnded(shard, fenced, nowNs))
                    .orElse(true);
        }
    }

    private final NodeRuntime runtime;
    private final LeaderShards logs;
    private final Executor readers;
    private final Map<Long, Copy> copies = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();

    SnapshotSource(NodeRuntime runtime, LeaderShards logs, Executor readers) {
        this.runtime = runtime;
        this.logs = logs;
        this.readers = readers;
    }

    /** Pins a shard's files and lists them. The follower has already been validated. */
    void open(RequestContext context, ShardImage shard) {
        ReplicaSnapshotRequest request = (ReplicaSnapshotRequest) context.body();
        var unused = logs.snapshot(request.shardId(), replacesReplica(shard)).whenComplete((snapshot, failure) -> {
            if (failure == null) {
                read(context, () -> opened(request, shard, snapshot), ReplicaSnapshotResponse::failed);
            } else {
                ApiError error = ApiError.fromThrowable(failure);
                context.reply(ReplicaSnapshotResponse.failed(error.error(), error.messageWithFallback()));
            }
        });
    }

    /** Returns whether an in-sync replica will be deleted once the copy has caught up. */
    private static boolean replacesReplica(ShardImage shard) {
        return !Collections.disjoint(shard.removing(), shard.isr());
    }

    private ApiMessage opened(ReplicaSnapshotRequest request, ShardImage shard, LogSnapshot snapshot)
            throws IOException {
        int brokerId = request.follower().brokerId();
        SnapshotManifest manifest;
        try {
            manifest = snapshot.manifest();
            // A corrupt copy is better than none only if it replaces nothing, and no intact replica can take over.
            if (shard.isr().size() > 1 || !request.emptyLog()) {
                snapshot.verify();
            }
        } catch (IOException | RuntimeException e) {
            snapshot.close();
            throw e;
        }
        closeIf(copy -> copy.brokerId == brokerId && copy.shardId == shard.id());
        long id = lastId.incrementAndGet();
        copies.put(id, new Copy(brokerId, shard.id(), snapshot, new SnapshotLease(brokerId, shard, runtime.nowNs())));
        return ReplicaSnapshotResponse.of(id, manifest);
    }

    /** Returns a chunk of a file, or releases the snapshot. */
    void chunk(RequestContext context) {
        ReplicaSnapshotChunkRequest request = (ReplicaSnapshotChunkRequest) context.body();
        Copy copy = request.maxBytes() == 0 ? copies.remove(request.snapshotId()) : copies.get(request.snapshotId());
        if (copy == null) {
            context.reply(ReplicaSnapshotChunkResponse.failed(
                    Errors.SNAPSHOT_NOT_FOUND, "snapshot " + request.snapshotId() + " has been released"));
        } else if (request.maxBytes() == 0) {
            copy.snapshot.close();
            context.reply(ReplicaSnapshotChunkResponse.of(FetchedRecords.EMPTY));
        } else {
            copy.lease.onRead(runtime.nowNs());
            read(context, () -> bytes(copy.snapshot, request), ReplicaSnapshotChunkResponse::failed);
        }
    }

    private static ApiMessage bytes(LogSnapshot snapshot, ReplicaSnapshotChunkRequest request) throws IOException {
        int size = Math.min(MAX_CHUNK_BYTES, request.maxBytes());
        ByteBuffer bytes = ByteBuffer.allocate(size);
        while (bytes.hasRemaining()
                && snapshot.read(request.file(), request.position() + bytes.position(), bytes) > 0) {
            LOG.trace("event=replica_copy_read file={} bytes={}", request.file(), bytes.position());
        }
        bytes.flip();
        return ReplicaSnapshotChunkResponse.of(
                bytes.hasRemaining()
                        ? FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(bytes))))
                        : FetchedRecords.EMPTY);
    }

    /** Releases the snapshots whose lease has ended. */
    void expire(ClusterView membership) {
        // A snapshot that opens during this pass must not be compared with an older image.
        closeIf(copy -> copy.hasEnded(membership.image(), runtime.nowNs()));
    }

    @Override
    public void close() {
        closeIf(copy -> true);
    }

    private void closeIf(Predicate<Copy> condition) {
        copies.values().removeIf(copy -> {
            boolean ends = condition.test(copy);
            if (ends) {
                copy.snapshot.close();
            }
            return ends;
        });
    }

    private interface Read {
        ApiMessage run() throws IOException;
    }

    private interface Failure {
        ApiMessage of(Errors error, String message);
    }

    private void read(RequestContext context, Read read, Failure failure) {
        try {
            readers.execute(() -> context.reply(tryRead(context, read, failure)));
        } catch (RejectedExecutionException e) {
            context.reply(failure.of(Errors.KAFKA_STORAGE_ERROR, "the broker is shutting down"));
        }
    }

    private static ApiMessage tryRead(RequestContext context, Read read, Failure failure) {
        try {
            return read.run();
        } catch (IOException | RuntimeException e) {
            LOG.warn("event=replica_copy_read_failed request=\"{}\"", context, e);
            return failure.of(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()));
        }
    }
}
