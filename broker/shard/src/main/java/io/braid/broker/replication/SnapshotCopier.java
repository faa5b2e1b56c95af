package io.braid.broker.replication;

import io.braid.broker.peer.ReplicaFetchRequest.Follower;
import io.braid.broker.peer.ReplicaSnapshotChunkRequest;
import io.braid.broker.peer.ReplicaSnapshotChunkResponse;
import io.braid.broker.peer.ReplicaSnapshotRequest;
import io.braid.broker.peer.ReplicaSnapshotResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.ReplicationLane;
import io.braid.broker.shard.SnapshotTarget;
import io.braid.image.Endpoint;
import io.braid.log.copy.SnapshotFile;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.entry.CorruptRunException;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.runtime.Shutdown;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies entire shards from their leaders, a few at a time, on dedicated threads that may block on disks and peers.
 * Shards with a separate throttle use another thread, so that they do not delay the others. When an interrupted copy
 * is retried, it resumes with the missing files. Thread-safe.
 */
final class SnapshotCopier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCopier.class);

    private static final short VERSION = 0;
    private static final int CHUNK_BYTES = 1 << 20;
    // The leader reads all files to compute their CRCs.
    private static final Duration MANIFEST_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);
    private static final long CONNECT_TIMEOUT_S = 6;
    private static final long THROTTLE_STEP_MS = 10;
    private static final long RETRY_MS = 1000;
    private static final int MAX_CORRUPT_FILES = 3;

    /** The copy of an archived shard mostly waits for round trips and fsyncs. */
    private static final int CONCURRENT_COPIES = 4;

    private static final long SMALL_COPY_BYTES = 64 << 20;

    private final NodeRuntime runtime;
    private final ReplicaFetchSettings settings;
    private final SnapshotTarget target;
    private final ClusterView membership;
    private final CopyThrottles throttles;
    private final EventLoopGroup group;
    private final ExecutorService threads;
    private final ExecutorService namedThread;
    /** The shards that are being copied. A shard whose throttle changes can be queued on both executors. */
    private final Set<Integer> copying = ConcurrentHashMap.newKeySet();

    private final Set<ProtocolClient> clients = ConcurrentHashMap.newKeySet();
    /**
     * Held from the request for a manifest until a copy turns out to be small, or ends. Concurrent large copies would occupy
     * the leader's reader threads, and would each count on the same free space.
     */
    private final ReentrantLock largeCopy = new ReentrantLock(true);

    private volatile boolean closed;

    SnapshotCopier(
            ReplicaFetchSettings settings,
            SnapshotTarget target,
            ClusterView membership,
            CopyThrottles throttles,
            EventLoopGroup group) {
        this.runtime = NodeRuntime.of(group);
        this.threads = runtime.pool("braid-replica-copy", CONCURRENT_COPIES);
        this.namedThread = runtime.pool("braid-replica-copy", 1);
        this.settings = settings;
        this.target = target;
        this.membership = membership;
        this.throttles = throttles;
        this.group = group;
    }

    /**
     * One shard to copy.
     *
     * @param endpoint the leader's endpoint
     * @param wanted returns false once the shard fetches again or has another leader; called on any thread
     * @param onInstalled runs before another queued copy of the shard can start
     */
    record Job(
            int leaderId,
            Optional<Endpoint> endpoint,
            int shardId,
            int leaderEpoch,
            BooleanSupplier wanted,
            Runnable onInstalled) {}

    /**
     * Queues the copy of a shard.
     *
     * @param then runs on {@code on} when the copy completes, or after a backoff if it fails
     */
    void copy(Job job, ScheduledExecutorService on, Runnable then) {
        boolean named = throttles.isNamed(job.shardId());
        // When the shard's throttle changes, the copy ends, and its retry continues on the other thread.
        Job onThisThread = new Job(
                job.leaderId(),
                job.endpoint(),
                job.shardId(),
                job.leaderEpoch(),
                () -> throttles.isNamed(job.shardId()) == named && job.wanted().getAsBoolean(),
                job.onInstalled());
        try {
            (named ? namedThread : threads).execute(() -> {
                long delayMs = (named ? run(onThisThread) : runInTurn(onThisThread)) ? 0 : RETRY_MS;
                var unused = on.schedule(then, delayMs, TimeUnit.MILLISECONDS);
            });
        } catch (RejectedExecutionException e) {
            LOG.trace("closed", e);
        }
    }

    @Override
    public void close() {
        closed = true;
        threads.shutdown(); // An interrupt would close the file that is being written.
        namedThread.shutdown();
        clients.forEach(ProtocolClient::close);
        if (!Shutdown.drain(threads, 10) || !Shutdown.drain(namedThread, 10)) {
            LOG.warn("event=replica_copy_abandoned");
        }
    }

    private boolean runInTurn(Job job) {
        largeCopy.lock();
        try {
            return run(job);
        } finally {
            endTurn();
        }
    }

    private void endTurn() {
        if (largeCopy.isHeldByCurrentThread()) {
            largeCopy.unlock();
        }
    }

    private boolean run(Job job) {
        if (closed
                || job.endpoint().isEmpty()
                || !job.wanted().getAsBoolean()
                || !target.mayReplace(job.shardId())
                || !copying.add(job.shardId())) {
            return false;
        }
        Endpoint at = job.endpoint().get();
        try (ProtocolClient connected = await(
                ProtocolClient.connect(at.host(), at.port(), ReplicationApis.CATALOG, group, settings.connect()),
                Duration.ofSeconds(CONNECT_TIMEOUT_S))) {
            clients.add(connected);
            try {
                return !closed && copy(job, connected);
            } finally {
                clients.remove(connected);
            }
        } catch (IOException e) {
            LOG.warn(
                    "event=replica_copy_failed shard={} leader={} reason=\"{}\"",
                    job.shardId(),
                    job.leaderId(),
                    e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            copying.remove(job.shardId());
        }
        return false;
    }

    private boolean copy(Job job, ProtocolClient client) throws IOException, InterruptedException {
        Follower follower = new Follower(
                membership.image().clusterId(),
                job.leaderId(),
                settings.brokerId(),
                membership.brokerEpoch(),
                ReplicationLane.CATCHING_UP);
        var request =
                new ReplicaSnapshotRequest(follower, job.shardId(), job.leaderEpoch(), target.isEmpty(job.shardId()));
        var snapshot =
                (ReplicaSnapshotResponse) call(client, ReplicationApis.REPLICA_SNAPSHOT, request, MANIFEST_TIMEOUT);
        if (snapshot.error() == Errors.OFFSET_NOT_AVAILABLE) {
            LOG.debug("event=replica_copy_deferred shard={} reason=\"{}\"", job.shardId(), snapshot.message());
            return false;
        }
        check(snapshot.error(), snapshot.message());
        if (snapshot.manifest().bytes() <= SMALL_COPY_BYTES) {
            endTurn();
        }
        boolean installed = false;
        try (SnapshotInstall install = target.beginInstall(job.shardId(), snapshot.manifest())) {
            LOG.info(
                    "event=replica_copy_started shard={} leader={} end_lsn={} bytes={} missing_bytes={}",
                    job.shardId(),
                    job.leaderId(),
                    snapshot.manifest().endLsn(),
                    snapshot.manifest().bytes(),
                    install.missingBytes());
            if (!copyFiles(job, client, snapshot.snapshotId(), install)) {
                return false;
            }
            target.finishInstall(job.shardId(), install, job.leaderEpoch(), job.wanted());
            installed = true;
            job.onInstalled().run();
            LOG.info(
                    "event=replica_copied shard={} end_lsn={}",
                    job.shardId(),
                    snapshot.manifest().endLsn());
            return true;
        } finally {
            // The leader keeps an installed snapshot, and with it the later entries, while this replica catches up.
            if (!installed) {
                release(client, snapshot.snapshotId());
            }
        }
    }

    /** Unpins the leader's files. Waits for the response, because closing the connection can discard the request. */
    private static void release(ProtocolClient client, long snapshotId) throws InterruptedException {
        var request = new ReplicaSnapshotChunkRequest(snapshotId, "", 0, 0);
        try {
            call(client, ReplicationApis.REPLICA_SNAPSHOT_CHUNK, request, RELEASE_TIMEOUT);
        } catch (IOException e) {
            // The leader releases an idle snapshot by itself.
        }
    }

    /** Returns false if the copy is no longer needed. */
    private boolean copyFiles(Job job, ProtocolClient client, long snapshotId, SnapshotInstall install)
            throws IOException, InterruptedException {
        for (int corrupt = 0; ; corrupt++) {
            try {
                return copyMissing(job, client, snapshotId, install);
            } catch (CorruptRunException e) {
                if (corrupt == MAX_CORRUPT_FILES) {
                    throw e;
                }
                LOG.warn("event=replica_copy_corrupt shard={}", job.shardId(), e);
            }
        }
    }

    private boolean copyMissing(Job job, ProtocolClient client, long snapshotId, SnapshotInstall install)
            throws IOException, InterruptedException {
        Throttle throttle = throttles.isNamed(job.shardId()) ? throttles.named() : throttles.all();
        ArrayDeque<SnapshotFile> unrequested = new ArrayDeque<>(install.missing());
        ArrayDeque<Chunk> requested = new ArrayDeque<>();
        ChunkWindow window = new ChunkWindow();
        long position = 0;
        while (install.next().isPresent()) {
            if (closed || !job.wanted().getAsBoolean()) {
                return false;
            }
            int ahead = Math.min(window.chunks(), Math.max(1, ChunkWindow.MAX_CHUNKS / copying.size()));
            if (!unrequested.isEmpty() && requested.size() < ahead && throttle.delayNs(runtime.nowNs()) == 0) {
                SnapshotFile file = unrequested.peek();
                int size = (int) Math.min(throttle.chunkBytes(CHUNK_BYTES), file.length() - position);
                requested.add(request(client, snapshotId, file, position, size));
                throttle.add(size, runtime.nowNs());
                position += size;
                if (position == file.length()) {
                    unrequested.poll();
                    position = 0;
                }
            } else if (requested.isEmpty()) {
                TimeUnit.MILLISECONDS.sleep(THROTTLE_STEP_MS);
            } else {
                write(requested.poll(), install, window);
            }
        }
        return true;
    }

    /** A requested part of a file. */
    private record Chunk(SnapshotFile file, long position, int size, CompletableFuture<Received> response) {}

    private record Received(ReplicaSnapshotChunkResponse body, long latencyNs) {}

    private Chunk request(ProtocolClient client, long snapshotId, SnapshotFile file, long position, int size) {
        long sentNs = runtime.nowNs();
        // A size of 0 would release the snapshot.
        var request = new ReplicaSnapshotChunkRequest(snapshotId, file.name(), position, Math.max(size, 1));
        return new Chunk(
                file,
                position,
                size,
                client.send(ReplicationApis.REPLICA_SNAPSHOT_CHUNK, VERSION, request, CHUNK_TIMEOUT)
                        .thenApply(
                                body -> new Received((ReplicaSnapshotChunkResponse) body, runtime.nowNs() - sentNs)));
    }

    private static void write(Chunk chunk, SnapshotInstall install, ChunkWindow window)
            throws IOException, InterruptedException {
        boolean awaited = !chunk.response().isDone();
        Received received = await(chunk.response(), CHUNK_TIMEOUT);
        window.onResponse(received.latencyNs(), awaited);
        check(received.body().error(), received.body().message());
        FetchedRecords bytes = received.body().bytes();
        if (bytes.sizeInBytes() != chunk.size()) {
            throw new IOException(chunk.file().name() + " has " + bytes.sizeInBytes() + " bytes at position "
                    + chunk.position() + " instead of " + chunk.size());
        }
        install.write(
                chunk.position(),
                chunk.size() == 0
                        ? ByteBuffer.allocate(0)
                        : ((FetchedRecords.Bytes) bytes.parts().get(0)).buffer().nioBuffer());
    }

    private static void check(Errors error, String message) throws IOException {
        if (error != Errors.NONE) {
            throw new IOException(error + " " + message);
        }
    }

    private static ApiMessage call(ProtocolClient client, short apiKey, ApiMessage request, Duration timeout)
            throws IOException, InterruptedException {
        return await(client.send(apiKey, VERSION, request, timeout), timeout);
    }

    private static <T> T await(CompletableFuture<T> response, Duration timeout)
            throws IOException, InterruptedException {
        try {
            return response.get(timeout.toMillis() + 1000, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("no response within " + timeout, e);
        }
    }
}
