package io.braid.quorum.session;

import io.braid.image.ClusterImage;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.SnapshotReferral;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/**
 * One transfer of a snapshot from another broker, verified against the controller's referral. Pure.
 *
 * <p>The receiver trusts the peer for the contents, as a follower trusts its leader.
 */
final class PeerDownload {
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(10);

    /** After the grace period, a peer must send 1 MB/s. */
    private static final long MAX_NS_PER_BYTE = 1000;

    private final SnapshotReferral referral;
    private final ClusterImage have;
    private final MetadataPuller puller;
    private final long afterVersion;
    private final long startedNs;
    private long bytes;

    PeerDownload(MetadataPuller puller, SnapshotReferral referral, ClusterImage have, long nowNs) {
        this.referral = referral;
        this.have = have;
        this.puller = puller;
        this.afterVersion = Math.max(have.version(), referral.minVersion() - 1);
        this.startedNs = nowNs;
    }

    FetchMetadataRequest nextRequest() {
        return puller.nextRequest(afterVersion);
    }

    /** Returns the image once it is complete. Throws if the broker must give up on this peer. */
    Optional<ClusterImage> onResponse(FetchMetadataResponse response, long nowNs) throws IOException {
        require(response.error() == Errors.NONE, response.message());
        require(response.hasValidChecksum(), "a response has a CRC mismatch");
        bytes += response.chunks().stream().mapToLong(chunk -> chunk.length).sum();
        require(bytes <= referral.maxBytes(), "the snapshot exceeds " + referral.maxBytes() + " bytes");
        require(nowNs - startedNs <= GRACE_NS + bytes * MAX_NS_PER_BYTE, "the transfer is too slow");
        require(response.snapshotVersion() > afterVersion, "the snapshot is too old");
        ClusterImage image = puller.onResponse(response, have);
        if (puller.isInSnapshot()) {
            return Optional.empty();
        }
        require(image.version() == response.snapshotVersion(), "the chunks do not match the snapshot");
        require(image.clusterId().equals(referral.clusterId()), "the snapshot is from cluster " + image.clusterId());
        return Optional.of(image);
    }

    private static void require(boolean condition, String problem) throws IOException {
        if (!condition) {
            throw new IOException(problem);
        }
    }
}
