package io.braid.quorum;

import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.image.MetadataRecord;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.RecordBatch;
import io.braid.quorum.message.SnapshotReferral;
import io.braid.quorum.store.TopicStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/** Serves the brokers' long polls for metadata updates. Owned by the controller thread. */
@SuppressWarnings("FutureReturnValueIgnored") // each chain completes the poll's future
public final class MetadataPolls {
    private static final int MAX_WAIT_MS = 60_000;

    /** The delay before a broker learns that all sources of snapshots are busy. */
    public static final long BUSY_MS = 250;

    /** A smaller snapshot is not worth a referral. */
    private static final long MIN_REFERRED_BYTES = 1 << 20;

    private static final int SHARD_BYTES = 20;

    /** A snapshot repeats the configs that topics share on the heap, so it can exceed its estimate by far. */
    private static final int MAX_SIZE_RATIO = 16;

    private record Poll(
            FetchMetadataRequest request,
            boolean local,
            long deadlineNs,
            CompletableFuture<FetchMetadataResponse> response) {}

    private final NodeRuntime runtime;
    private final LeaderHints hints;
    private final MetadataFeed feed = new MetadataFeed();
    private final SnapshotServer snapshots;
    private final SnapshotSources sources = new SnapshotSources();
    private final List<Poll> polls = new ArrayList<>();

    MetadataPolls(NodeRuntime runtime, LeaderHints hints, Executor background) {
        this.runtime = runtime;
        this.hints = hints;
        this.snapshots = new SnapshotServer(background);
    }

    /**
     * Responds immediately if there are updates, and otherwise holds the request.
     *
     * @param local whether the caller is in this process and can receive an image object in the response
     */
    CompletableFuture<FetchMetadataResponse> fetch(FetchMetadataRequest request, boolean local, long nowNs) {
        Poll poll = new Poll(
                request,
                local,
                nowNs + TimeUnit.MILLISECONDS.toNanos(Math.min(request.maxWaitMs(), MAX_WAIT_MS)),
                new CompletableFuture<>());
        if (!local && request.afterVersion() > 0 && request.afterVersion() >= feed.oldestVersion()) {
            feed.image()
                    .broker(request.brokerId())
                    .flatMap(broker -> broker.endpoint(request.peerListener()))
                    .ifPresent(endpoint -> sources.onCurrent(request.brokerId(), endpoint, nowNs));
        }
        if (request.snapshotVersion() >= 0 || hasUpdates(poll)) {
            respond(poll, nowNs);
        } else {
            polls.add(poll);
        }
        return poll.response();
    }

    void onApplied(ClusterImage before, ClusterImage after, List<MetadataRecord> records, RequestId cause, long nowNs) {
        feed.add(before, after, records, RecordBatch.originOf(cause));
        respondToPolls(nowNs);
    }

    void onReplaced(ClusterImage image, long nowNs) {
        feed.replace(image);
        respondToPolls(nowNs);
    }

    /** Completes the polls that have timed out. */
    void tick(long nowNs) {
        snapshots.expire(nowNs);
        sources.expire(nowNs);
        polls.removeIf(poll -> {
            boolean over = nowNs - poll.deadlineNs() >= 0;
            if (over) {
                poll.response().complete(FetchMetadataResponse.of(List.of(), hints.leader()));
            }
            return over;
        });
    }

    void failAll(Exception cause) {
        polls.forEach(poll -> poll.response().completeExceptionally(cause));
        polls.clear();
    }

    private boolean hasUpdates(Poll poll) {
        return poll.request().afterVersion() < feed.image().version();
    }

    private void respondToPolls(long nowNs) {
        List<Poll> waiting = new ArrayList<>(polls);
        polls.clear();
        for (Poll poll : waiting) {
            if (hasUpdates(poll)) {
                respond(poll, nowNs);
            } else {
                polls.add(poll);
            }
        }
    }

    private void respond(Poll poll, long nowNs) {
        FetchMetadataRequest request = poll.request();
        ClusterImage image = feed.image();
        if (poll.local()) {
            poll.response().complete(FetchMetadataResponse.of(image, hints.leader()));
            return;
        }
        Optional<List<byte[]>> batches = request.snapshotVersion() >= 0
                ? Optional.empty()
                : feed.after(request.afterVersion(), request.maxBytes());
        if (batches.isPresent()) {
            poll.response().complete(FetchMetadataResponse.of(batches.get(), hints.leader()));
        } else {
            snapshot(request, nowNs).whenComplete((response, failure) -> {
                if (failure != null) {
                    poll.response().completeExceptionally(failure);
                } else {
                    poll.response().complete(response);
                }
            });
        }
    }

    private CompletableFuture<FetchMetadataResponse> snapshot(FetchMetadataRequest request, long nowNs) {
        ClusterImage image = feed.image();
        long bytes = image.footprint()
                + TopicStore.fileBytes(image)
                + (long) SHARD_BYTES * image.shards().size();
        if (request.acceptsReferral() && request.snapshotVersion() < 0 && bytes >= MIN_REFERRED_BYTES) {
            Optional<SnapshotSources.Source> source = sources.assign(request.brokerId(), nowNs);
            if (source.isEmpty()) {
                FetchMetadataResponse busy = FetchMetadataResponse.failed(
                        Errors.THROTTLING_QUOTA_EXCEEDED, "all sources of snapshots are busy", hints.leader());
                return runtime.completeOnTimeout(new CompletableFuture<FetchMetadataResponse>(), busy, BUSY_MS);
            }
            Optional<Endpoint> peer = source.get().peer();
            if (peer.isPresent()) {
                SnapshotReferral referral = new SnapshotReferral(
                        peer.get(), image.clusterId(), feed.oldestVersion(), MAX_SIZE_RATIO * bytes);
                return CompletableFuture.completedFuture(FetchMetadataResponse.of(referral, hints.leader()));
            }
        }
        return snapshots.respond(request, image, feed.oldestVersion(), hints.leader(), nowNs);
    }
}
