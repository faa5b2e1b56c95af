package io.braid.quorum.session;

import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.ImageBuilder;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.RecordBatch;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Follows the cluster metadata: builds the next fetch request and applies its response to the image. Owned by the
 * session thread.
 */
public final class MetadataPuller {
    private static final int MAX_BYTES = 8 << 20;

    private final int brokerId;
    private final int maxWaitMs;
    private final Function<ClusterImage, SnapshotCodec.Decoder> decoders;

    /** Null unless a snapshot is partly received. */
    private SnapshotCodec.Decoder snapshot;

    private Optional<RecordBatch> lastBatch = Optional.empty();
    private long snapshotVersion = -1;
    private int chunksReceived;

    public MetadataPuller(int brokerId, int maxWaitMs) {
        this(brokerId, maxWaitMs, SnapshotCodec.Decoder::new);
    }

    /** @param decoders creates the decoder of each snapshot, given the image that it replaces */
    MetadataPuller(int brokerId, int maxWaitMs, Function<ClusterImage, SnapshotCodec.Decoder> decoders) {
        this.decoders = decoders;
        this.brokerId = brokerId;
        this.maxWaitMs = maxWaitMs;
    }

    public FetchMetadataRequest nextRequest(ClusterImage have) {
        return nextRequest(have.version());
    }

    FetchMetadataRequest nextRequest(long afterVersion) {
        FetchMetadataRequest request = new FetchMetadataRequest(brokerId, afterVersion, maxWaitMs, MAX_BYTES);
        return snapshotVersion < 0 ? request : request.continuing(snapshotVersion, chunksReceived);
    }

    /**
     * Applies a response and returns the new image, or the same image if there are no updates or a snapshot is still
     * incomplete.
     *
     * @throws io.braid.protocol.message.MalformedException if the response is malformed or comes from a newer
     *     release
     */
    public ClusterImage onResponse(FetchMetadataResponse response, ClusterImage have) {
        if (response.image().isPresent()) {
            return response.image().get();
        }
        if (response.snapshotVersion() >= 0) {
            return onSnapshot(response, have);
        }
        reset();
        ImageBuilder next = have.edit();
        long version = have.version();
        for (byte[] encoded : response.batches()) {
            RecordBatch batch = RecordBatch.decode(encoded);
            if (batch.before() == version) {
                next.apply(batch.records());
                version = batch.version();
                lastBatch = Optional.of(new RecordBatch(batch.before(), version, List.of(), batch.origin()));
            }
        }
        return version == have.version() ? have : next.build(version);
    }

    /** Returns the latest applied batch, without its records. */
    Optional<RecordBatch> lastBatch() {
        return lastBatch;
    }

    /** Returns whether a snapshot is partly received. */
    boolean isInSnapshot() {
        return snapshotVersion >= 0;
    }

    /** Discards a partial snapshot after a controller switch, because another controller cannot continue it. */
    public void reset() {
        snapshot = null;
        snapshotVersion = -1;
        chunksReceived = 0;
    }

    private ClusterImage onSnapshot(FetchMetadataResponse response, ClusterImage have) {
        if (response.firstChunk() == 0) {
            snapshot = decoders.apply(have);
            snapshotVersion = response.snapshotVersion();
            chunksReceived = 0;
        }
        if (response.snapshotVersion() != snapshotVersion || response.firstChunk() != chunksReceived) {
            reset();
            return have;
        }
        for (byte[] chunk : response.chunks()) {
            snapshot.accept(chunk);
            chunksReceived++;
        }
        if (!response.lastChunk()) {
            chunksReceived += snapshot.skipUnneeded();
            return have;
        }
        ClusterImage image = snapshot.finish().image();
        reset();
        return image;
    }
}
