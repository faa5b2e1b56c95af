package io.braid.quorum.session;

import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.quorum.message.FetchMetadataRequest;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.RecordBatch;
import io.braid.quorum.store.TopicRewriter;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives a broker's images from the responses of the controllers and from its {@link MetadataCopy}, and keeps their
 * topics in files. Owned by the session thread.
 */
final class BrokerMetadata {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerMetadata.class);
    private static final long SAVE_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final SessionConfig config;
    private final TopicStore topics;
    private final Optional<MetadataCopy> copy;
    private final ImageHolder images;
    private final TopicRewriter rewriter;
    private final MetadataPuller puller;

    /** The newest image, which the next records change. It may use newer files than the published one. */
    private ClusterImage image = ClusterImage.EMPTY;

    /** The copy from the disk, until a controller confirms it or a snapshot replaces it. */
    private Optional<MetadataCopy.Saved> unconfirmed = Optional.empty();

    private boolean confirming;

    /** Whether {@link #image} derives from the copy and precedes this process's registration, so it is not published. */
    private boolean catchingUp;

    /** False while a snapshot arrives, or while the controller in this process maintains the files. */
    private boolean rewrites;

    /** Whether a snapshot transfer has started since the last image. An aborted one leaves files. */
    private boolean transferStarted;

    private boolean hasCopy;
    private long savedNs;
    private volatile Optional<MetadataCopy.Saved> unsaved = Optional.empty();

    BrokerMetadata(SessionConfig config, BrokerSession.Storage storage, SessionThread thread, ImageHolder images) {
        this.config = config;
        this.topics = storage.topics();
        this.copy = storage.copy();
        this.images = images;
        this.rewriter = new TopicRewriter(topics, () -> thread.execute(this::rewrite));
        this.puller = newPuller((int) config.requestTimeout().dividedBy(2).toMillis());
        this.savedNs = topics.runtime().nowNs() - SAVE_INTERVAL_NS;
    }

    void loadCopy() {
        unconfirmed = copy.flatMap(saved -> saved.load(config.clusterId(), topics));
        confirming = unconfirmed.isPresent();
        hasCopy = confirming;
    }

    MetadataPuller newPuller(int maxWaitMs) {
        return new MetadataPuller(config.registration().brokerId(), maxWaitMs, have -> {
            rewrites = false;
            transferStarted = true;
            confirming = false;
            rewriter.reset(image);
            return new SnapshotCodec.Decoder(
                    unconfirmed.map(MetadataCopy.Saved::image).orElse(image), Optional.of(rewriter.directory()));
        });
    }

    /** Returns the next request. To confirm the copy, it also requests the last batch that the copy contains. */
    FetchMetadataRequest nextRequest() {
        return puller.nextRequest(confirming ? unconfirmed.orElseThrow().before() : image.version());
    }

    /**
     * Applies a response, and publishes any new image.
     *
     * @param registered whether a controller had accepted this broker when the request was sent
     * @throws UncheckedIOException if a topic file cannot be stored
     */
    void onResponse(FetchMetadataResponse response, boolean registered) {
        if (confirming
                && response.snapshotVersion() < 0
                && (registered || !response.batches().isEmpty())) {
            confirm(response.batches());
        }
        ClusterImage next = puller.onResponse(response, image);
        if (next.version() > image.version()) {
            advance(next, response.image().isEmpty());
            hasCopy |= copy.isPresent() && image.hasTopicFiles();
            unsaved = puller.lastBatch()
                    .filter(batch -> hasCopy && batch.version() == image.version() && batch.origin() != 0)
                    .map(batch -> new MetadataCopy.Saved(image, batch.before(), batch.origin()));
        }
        if (topics.runtime().nowNs() - savedNs >= SAVE_INTERVAL_NS && unsaved.isPresent()) {
            savedNs = topics.runtime().nowNs();
            save();
            unsaved = Optional.empty();
        }
    }

    void onPeerSnapshot(ClusterImage snapshot) {
        if (snapshot.version() > image.version()) {
            advance(snapshot, true);
        }
    }

    /** Controllers that were reset to an older state have no batch after the requested version, or a different one. */
    private void confirm(List<byte[]> batches) {
        confirming = false;
        MetadataCopy.Saved saved = unconfirmed.orElseThrow();
        if (!batches.isEmpty() && saved.resultsFrom(RecordBatch.decode(batches.get(0)))) {
            LOG.info("event=metadata_copy_opened version={}", saved.image().version());
            image = saved.image();
            catchingUp = true;
        } else {
            LOG.warn("event=metadata_copy_discarded reason=\"the controller does not have its last change\"");
        }
    }

    private void advance(ClusterImage next, boolean ownsFiles) {
        if (transferStarted || (rewrites && !ownsFiles)) {
            rewriter.reset(next);
        }
        transferStarted = false;
        image = next;
        unconfirmed = Optional.empty();
        rewrites = ownsFiles;
        rewrite();
        // An old image could redirect the session to controllers that no longer exist.
        catchingUp = catchingUp
                && image.broker(config.registration().brokerId())
                        .filter(broker -> broker.incarnation()
                                .equals(config.registration().incarnation()))
                        .isEmpty();
        if (!catchingUp) {
            images.advance(image);
        }
    }

    private void rewrite() {
        if (rewrites) {
            image = rewriter.rewrite(image);
        }
    }

    boolean isInSnapshot() {
        return puller.isInSnapshot();
    }

    /** See {@link MetadataPuller#reset}. */
    void abortSnapshot() {
        puller.reset();
    }

    void onReceiveFailed(IOException cause) {
        topics.onFailed("receive", cause);
        puller.reset();
        rewriter.reset(image);
    }

    /** Starts to save the newest image, which closing the {@link TopicStore} awaits. Callable from any thread. */
    void save() {
        unsaved.ifPresent(saved -> topics.later(() -> copy.orElseThrow().save(saved, topics), 0));
    }

    void close() {
        rewriter.close();
    }
}
