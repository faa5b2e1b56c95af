package io.braid.broker.shard.replica;

import io.braid.broker.peer.DeadLetterRequest;
import io.braid.image.ClusterImage;
import io.braid.image.Restore;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * The metadata against which a request's batches for one shard were validated. A batch can wait between validation and
 * append, for example for a decompression thread, an election or the transaction coordinator. The leader therefore
 * checks this fence immediately before it appends.
 *
 * <p>Immutable.
 *
 * @param version the version of the image that the validation used
 * @param leaderEpoch the shard's leader epoch in that image
 * @param newest supplies this broker's latest image; never blocks
 * @param copiedVersion see {@link DeadLetterRequest#copiedVersion}
 */
public record MetadataFence(long version, int leaderEpoch, Supplier<ClusterImage> newest, long copiedVersion) {
    public MetadataFence(long version, int leaderEpoch, Supplier<ClusterImage> newest) {
        this(version, leaderEpoch, newest, DeadLetterRequest.NO_COPIES);
    }

    public static MetadataFence of(ClusterImage validated, int shardId, Supplier<ClusterImage> newest) {
        return of(validated, shardId, newest, DeadLetterRequest.NO_COPIES);
    }

    public static MetadataFence of(
            ClusterImage validated, int shardId, Supplier<ClusterImage> newest, long copiedVersion) {
        return new MetadataFence(
                validated.version(), validated.shard(shardId).orElseThrow().leaderEpoch(), newest, copiedVersion);
    }

    /**
     * Returns whether validation saw a later leader epoch than {@code epoch}. The leader of that later epoch deletes
     * the data of every topic that is missing from the metadata image of its election, so an earlier epoch must not
     * receive batches of topics that may be newer than that image. Also true if the batch {@link #missesErasure}.
     */
    boolean fences(int epoch) {
        return epoch < leaderEpoch || missesErasure();
    }

    /** Returns whether the batch has copies of records from before an erasure, so that its sender must build it again. */
    private boolean missesErasure() {
        if (copiedVersion == DeadLetterRequest.NO_COPIES) {
            return false;
        }
        ClusterImage image = newest.get();
        return copiedVersion < Math.min(image.version(), image.erasures().lastVersion());
    }

    /** Returns whether a topic that existed at validation has been deleted since. */
    boolean isDeleted(Uuid topicId) {
        ClusterImage image = newest.get();
        return image.version() != version && image.topic(topicId).isEmpty();
    }

    /** Returns the exception of the partition that has a copy with this number in the latest metadata. */
    Optional<Relocation> relocation(Uuid topicId, int storedAs) {
        return newest.get().topic(topicId).map(topic -> topic.relocations().of(storedAs));
    }

    /** Returns whether a partition has left the copy that it used at validation. */
    boolean hasMoved(Uuid topicId, int storedAs) {
        return newest.get().version() != version
                && newest.get()
                        .topic(topicId)
                        .filter(topic -> topic.partitionAt(storedAs) < 0)
                        .isPresent();
    }

    /** Returns whether the topic has changed to a key placement that a batch must be validated against again. */
    boolean hasOtherPlacement(Uuid topicId, long fingerprint, boolean conditional) {
        return newest.get().version() != version
                && newest.get()
                        .topic(topicId)
                        .map(TopicImage::keyPlacement)
                        .filter(now -> now.fingerprint() != fingerprint && (conditional || now.hasHomes()))
                        .isPresent();
    }

    /** Returns whether the latest metadata lets a link append to the partition. */
    boolean acceptsCopies(Uuid topicId, int partition) {
        return newest.get()
                .topic(topicId)
                .filter(topic -> topic.acceptsCopies() && !topic.isOrphanedCopy() && partition < topic.partitionCount())
                .isPresent();
    }

    /** Returns whether the latest metadata reserves the partition for a restore. */
    boolean isRestoring(Uuid topicId, int storedAs) {
        ClusterImage image = newest.get();
        if (image.erasures().unwritable().contains(topicId)) {
            return true;
        }
        return !image.restores().running().isEmpty()
                && image.topic(topicId)
                        .filter(topic -> image.restores().blocks(topic, topic.partitionAt(storedAs)))
                        .isPresent();
    }

    /** Returns whether the latest metadata lets a restore append to the partition. */
    boolean acceptsRestore(long restoreId, Uuid topicId, int storedAs) {
        ClusterImage image = newest.get();
        return image.restores()
                .get(restoreId)
                .filter(Restore::isRunning)
                .flatMap(restore ->
                        image.topic(topicId).filter(topic -> restore.covers(topic, topic.partitionAt(storedAs))))
                .isPresent();
    }
}
