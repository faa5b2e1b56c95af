package io.braid.broker.replication;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.ReplicaEntriesRequest;
import io.braid.broker.peer.ReplicaEntriesResponse;
import io.braid.broker.peer.ReplicaSegmentRequest;
import io.braid.broker.peer.ReplicaSegmentResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.Shards;
import io.braid.image.Erasure;
import io.braid.log.GapRebuild;
import io.braid.log.SegmentDonation;
import io.braid.log.SegmentDonation.Chunk;
import io.braid.log.SegmentDonation.Request;
import io.braid.log.SegmentRebuild;
import io.braid.log.SegmentRepair;
import io.braid.log.disk.IoSupplier;
import io.braid.protocol.runtime.Shutdown;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds lost and damaged segments from other replicas, if no intact replica can replace the entire log. Thread-safe; one rebuild
 * runs at a time.
 */
final class SegmentRebuilds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRebuilds.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_QUEUED = 1024;

    /** A failed attempt may have copied large files, so the attempts for a shard may use only 1/n of the time. */
    private static final int TIME_SHARE = 20;

    private final MetadataSource metadata;
    private final Shards shards;
    private final PeerCalls peers;
    private final Executor disk;
    private final ExecutorService thread;
    private final Map<Integer, Failure> failures = new ConcurrentHashMap<>();

    private record Failure(List<Integer> donors, String reason, long retryMs) {}

    SegmentRebuilds(MetadataSource metadata, Shards shards, PeerCalls peers, Executor disk) {
        this.metadata = metadata;
        this.shards = shards;
        this.peers = peers;
        this.disk = disk;
        this.thread = metadata.runtime().pool("braid-segment-rebuild", 1, 30, new ArrayBlockingQueue<>(MAX_QUEUED));
    }

    CompletableFuture<ReplicaSegmentResponse> serve(ReplicaSegmentRequest from) {
        if (!from.clusterId().equals(metadata.image().clusterId())) {
            return CompletableFuture.completedFuture(new ReplicaSegmentResponse());
        }
        Request request = new Request(from.fromLsn(), from.toLsn(), from.leaderEpoch(), from.index(), from.position());
        return shards.inspect(from.shardId(), log -> SegmentDonation.read(log, request))
                .thenApplyAsync(
                        read -> {
                            try {
                                Chunk chunk = read.orElseThrow().get().orElseThrow();
                                return new ReplicaSegmentResponse(
                                        chunk.segment(),
                                        chunk.logTag(),
                                        chunk.sharedLsn(),
                                        chunk.fileBytes(),
                                        Utils.toArray(chunk.bytes()));
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        disk)
                .exceptionally(absentOrUnreadable -> new ReplicaSegmentResponse());
    }

    /** Forgets the failures of the logs that are no longer damaged. */
    void retain(Set<Integer> damaged) {
        failures.keySet().retainAll(damaged);
    }

    /** Returns whether the log is being reopened with new segments. */
    CompletableFuture<Boolean> attempt(int shardId, List<Integer> donors) {
        Failure last = failures.get(shardId);
        if (donors.isEmpty()
                || (last != null
                        && last.donors.equals(donors)
                        && metadata.runtime().monotonicMs() < last.retryMs)) {
            return CompletableFuture.completedFuture(false);
        }
        return CompletableFuture.completedFuture(shardId)
                .thenApplyAsync(id -> rebuild(id, donors), thread)
                .exceptionally(closed -> false);
    }

    private boolean rebuild(int shardId, List<Integer> donors) {
        long startedMs = metadata.runtime().monotonicMs();
        List<Erasure> erasures = metadata.image().erasures().active();
        String reason = "";
        for (IoSupplier<Optional<SegmentRepair>> attempt : List.<IoSupplier<Optional<SegmentRepair>>>of(
                () -> rebuildGap(shardId, donors), () -> rebuildSegments(shardId, donors))) {
            try {
                Optional<SegmentRepair> prepared = attempt.get();
                if (prepared.isEmpty()) {
                    continue;
                }
                // The log's own pass for a newer erasure may have ended before the new segments arrive.
                if (erasures.equals(metadata.image().erasures().active())
                        && shards.replication()
                                .reopenWith(shardId, prepared.get())
                                .join()) {
                    LOG.warn("event=segments_rebuilt shard={} donors={}", shardId, donors);
                    return true;
                }
                reason = "the log or the erasures have changed meanwhile";
            } catch (IOException | RuntimeException e) {
                reason = e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
            }
        }
        if (reason.isEmpty()) {
            return false;
        }
        long nowMs = metadata.runtime().monotonicMs();
        Failure failure = new Failure(donors, reason, nowMs + TIME_SHARE * (nowMs - startedMs));
        Failure before = failures.put(shardId, failure);
        if (before == null || !before.reason.equals(failure.reason)) {
            LOG.warn("event=segments_not_rebuilt shard={} reason=\"{}\"", shardId, failure.reason);
        }
        return false;
    }

    private Optional<SegmentRepair> rebuildGap(int shardId, List<Integer> donors) throws IOException {
        Optional<GapRebuild> rebuild = shards.inspect(
                        shardId, log -> log.repairs().rebuildGap())
                .join()
                .flatMap(needed -> needed);
        if (rebuild.isPresent()) {
            rebuild.get()
                    .prepare(donors.stream()
                            .map(donor -> entriesOf(shardId, donor))
                            .toList());
        }
        return rebuild.map(SegmentRepair.class::cast);
    }

    private Optional<SegmentRepair> rebuildSegments(int shardId, List<Integer> donors) throws IOException {
        Optional<SegmentRebuild> rebuild = shards.inspect(
                        shardId, log -> log.repairs().rebuildSegments())
                .join()
                .flatMap(needed -> needed);
        if (rebuild.isPresent()) {
            rebuild.get()
                    .prepare(
                            donors.stream()
                                    .<SegmentRebuild.Donor>map(donor -> part -> fetch(shardId, donor, part))
                                    .toList(),
                            shards.erasures().eraser());
        }
        return rebuild.map(SegmentRepair.class::cast);
    }

    private GapRebuild.Donor entriesOf(int shardId, int donor) {
        return (fromLsn, toLsn, leaderEpoch) -> {
            checkRunning();
            var request = new ReplicaEntriesRequest(metadata.image().clusterId(), shardId, fromLsn, toLsn, leaderEpoch);
            return ByteBuffer.wrap(peers.send(donor, ReplicationApis.REPLICA_ENTRIES, request, TIMEOUT)
                    .thenApply(response -> ((ReplicaEntriesResponse) response).entries())
                    .exceptionally(unreachable -> new byte[0])
                    .join());
        };
    }

    private void checkRunning() throws IOException {
        if (thread.isShutdown()) {
            throw new IOException("this broker is shutting down");
        }
    }

    private Optional<Chunk> fetch(int shardId, int donor, Request part) throws IOException {
        checkRunning();
        var request = new ReplicaSegmentRequest(
                metadata.image().clusterId(),
                shardId,
                part.fromLsn(),
                part.toLsn(),
                part.leaderEpoch(),
                part.index(),
                part.position());
        ReplicaSegmentResponse response;
        try {
            response = (ReplicaSegmentResponse) peers.send(donor, ReplicationApis.REPLICA_SEGMENT, request, TIMEOUT)
                    .join();
        } catch (CompletionException e) {
            throw new IOException("broker " + donor + " did not respond", e);
        }
        return response.segment().isEmpty()
                ? Optional.empty()
                : Optional.of(new Chunk(
                        response.segment(),
                        response.logTag(),
                        response.sharedLsn(),
                        response.fileBytes(),
                        ByteBuffer.wrap(response.bytes())));
    }

    @Override
    public void close() {
        Shutdown.drain(thread, TIMEOUT.toSeconds());
    }
}
