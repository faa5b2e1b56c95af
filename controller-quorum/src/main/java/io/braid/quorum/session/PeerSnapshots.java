package io.braid.quorum.session;

import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.ControllerChannel;
import io.braid.quorum.MetadataPolls;
import io.braid.quorum.SnapshotServer;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.SnapshotReferral;
import io.braid.quorum.message.VendorResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves this broker's image to other brokers, and follows the controllers' referrals. A broker tries one peer, and then
 * falls back to its controller. Owned by the session thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each chain completes a separate future
final class PeerSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(PeerSnapshots.class);
    private static final long EXPIRY_INTERVAL_MS = 10_000;
    private static final long MAX_WAIT_MS = 30_000;

    private final NodeRuntime runtime;
    private final BrokerMetadata metadata;
    private final MetadataPeers peers;
    private final SessionThread thread;
    private final ImageHolder images;
    private final ExecutorService encoder;
    private final SnapshotServer server;

    /** Null unless a download is in progress. */
    private ControllerChannel source;

    private boolean tried;
    private long waitedMs;

    PeerSnapshots(
            NodeRuntime runtime,
            BrokerMetadata metadata,
            MetadataPeers peers,
            SessionThread thread,
            ImageHolder images) {
        this.runtime = runtime;
        this.encoder = runtime.pool("braid-peer-snapshots", 1);
        this.server = new SnapshotServer(encoder);
        this.metadata = metadata;
        this.peers = peers;
        this.thread = thread;
        this.images = images;
    }

    /** Starts to release unused snapshots periodically. */
    void expire() {
        server.expire(runtime.nowNs());
        thread.later(this::expire, EXPIRY_INTERVAL_MS);
    }

    void serve(FetchMetadataRequest request, CompletableFuture<FetchMetadataResponse> response) {
        if (peers.listener().isEmpty()) {
            response.completeExceptionally(new IOException("this broker does not share its metadata"));
        } else if (images.image().version() <= request.afterVersion()) {
            response.completeExceptionally(new IOException("the peer has no newer metadata"));
        } else {
            server.respond(request, images.image(), 0, VendorResponse.Leader.UNKNOWN, runtime.nowNs())
                    .thenApply(part -> response.complete(part.withChecksum()))
                    .exceptionally(response::completeExceptionally);
        }
    }

    /** Adds this broker's part in the exchange to a request for a controller. */
    FetchMetadataRequest offer(FetchMetadataRequest request) {
        return request.withPeers(peers.listener(), !peers.listener().isEmpty() && !tried && waitedMs < MAX_WAIT_MS);
    }

    /** Records that a controller had no free source. */
    void onBusy() {
        waitedMs += MetadataPolls.BUSY_MS;
    }

    /** Records that this broker follows a controller's records again. */
    void onCurrent() {
        tried = false;
        waitedMs = 0;
    }

    boolean isDownloading() {
        return source != null;
    }

    /** Advances the image from a peer, and then runs {@code resume}, also after a failure. */
    void download(SnapshotReferral referral, Runnable resume) {
        tried = true;
        source = peers.connector().apply(referral.peer());
        fetch(new PeerDownload(metadata.newPuller(0), referral, images.image(), runtime.nowNs()), resume);
    }

    private void fetch(PeerDownload download, Runnable resume) {
        thread.request(source, download.nextRequest(), FetchMetadataResponse.class, (response, failure) -> {
            try {
                if (failure != null) {
                    throw new IOException(failure.getMessage(), failure);
                }
                Optional<ClusterImage> image = download.onResponse(response, runtime.nowNs());
                if (image.isEmpty()) {
                    fetch(download, resume);
                    return;
                }
                LOG.info(
                        "event=peer_snapshot_loaded from={} version={}",
                        source.target(),
                        image.get().version());
                metadata.onPeerSnapshot(image.get());
            } catch (IOException | RuntimeException e) {
                LOG.info("event=peer_snapshot_failed from={} reason=\"{}\"", source.target(), e.getMessage());
            }
            disconnect();
            resume.run();
        });
    }

    private void disconnect() {
        if (source != null) {
            source.close();
            source = null;
        }
    }

    void close() {
        disconnect();
        encoder.shutdown();
    }
}
