package io.braid.quorum;

import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Serves snapshots to brokers that are too far behind. Keeps one image while brokers fetch it, and encodes the
 * requested chunks in the background. Owned by the controller thread, or by the session thread on a broker.
 */
public final class SnapshotServer {
    private static final long KEEP_NS = 30_000_000_000L;

    private final Executor background;
    private CompletableFuture<SnapshotCodec.Chunks> current = new CompletableFuture<>();
    private long currentVersion = -1;
    private long usedNs;

    public SnapshotServer(Executor background) {
        this.background = background;
    }

    /** Returns the requested chunks. The future completes on a background thread. */
    public CompletableFuture<FetchMetadataResponse> respond(
            FetchMetadataRequest request, ClusterImage image, long minVersion, Leader leader, long nowNs) {
        // A broker joins a transfer in progress if it can catch up from there. Otherwise, brokers would keep restarting
        // each other's transfers while the metadata changes.
        boolean usable = request.snapshotVersion() == currentVersion
                || (currentVersion > request.afterVersion() && currentVersion >= minVersion);
        if ((currentVersion < 0 || !usable) && currentVersion < image.version()) {
            currentVersion = image.version();
            current = CompletableFuture.supplyAsync(() -> new SnapshotCodec.Chunks(image), background);
        }
        usedNs = nowNs;
        boolean continues = request.snapshotVersion() == currentVersion;
        int first = continues ? request.snapshotChunk() : 0;
        long version = currentVersion;
        return current.thenApplyAsync(chunks -> part(version, chunks, first, request.maxBytes(), leader), background);
    }

    /** Releases a snapshot that no broker has fetched recently. */
    public void expire(long nowNs) {
        if (currentVersion >= 0 && nowNs - usedNs > KEEP_NS) {
            currentVersion = -1;
            current = new CompletableFuture<>();
        }
    }

    private static FetchMetadataResponse part(
            long version, SnapshotCodec.Chunks chunks, int first, int wantedBytes, Leader leader) {
        int maxBytes = Math.min(wantedBytes, MetadataFeed.MAX_RESPONSE_BYTES);
        int from = Math.min(Math.max(0, first), chunks.known() - 1);
        List<byte[]> part = new ArrayList<>();
        for (long bytes = 0; from + part.size() < chunks.known() && (part.isEmpty() || bytes < maxBytes); ) {
            byte[] chunk = chunks.get(from + part.size());
            bytes += chunk.length;
            if (part.isEmpty() || bytes <= maxBytes) {
                part.add(chunk);
            }
        }
        return FetchMetadataResponse.snapshot(version, from, part, from + part.size() == chunks.known(), leader);
    }
}
