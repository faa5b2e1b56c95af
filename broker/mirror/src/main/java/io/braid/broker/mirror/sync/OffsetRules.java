package io.braid.broker.mirror.sync;

import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import java.util.Optional;
import java.util.function.ToIntBiFunction;

/**
 * The driver's rules for group offsets. Pure. The coordinator adds the rules that depend on the group: it drops the
 * leader epoch, skips a group with members, and never replaces a commit made on this cluster.
 */
public final class OffsetRules {
    private OffsetRules() {}

    /**
     * Returns the offset to commit here. It is clamped to the copy, because a consumer resets an offset outside that
     * range, and then skips or repeats records.
     *
     * @return empty if the source has no valid offset or the range is unknown
     */
    public static Optional<CopyOffsetsRequest.Offset> clamp(SourceOffset source, TopicImage topic, Range copy) {
        if (source.offset() < 0 || !copy.isKnown()) {
            return Optional.empty();
        }
        long offset = Math.min(Math.max(source.offset(), copy.logStartOffset()), copy.highWatermark());
        return Optional.of(new CopyOffsetsRequest.Offset(topic.id(), source.partition(), offset, source.metadata()));
    }

    /**
     * Returns whether a driver may write a topic's offsets. Copies follow the source in both directions, so a delayed
     * request could move a group backward. Therefore only the current driver may write, only the last copy of a
     * promotion may change a stopped topic, and nothing may change a promoted one.
     *
     * @param image the coordinator's metadata, at least as new as the sender's
     * @param drivers returns the id of the broker that drives a link
     */
    public static boolean accepts(
            ClusterImage image,
            TopicImage topic,
            CopyOffsetsRequest.Sender sender,
            ToIntBiFunction<ClusterImage, MirrorLink> drivers) {
        return image.mirrorLink(sender.linkId())
                .filter(link -> link.mirrors(topic)
                        && (sender.last() || link.stateOf(topic).acceptsCopies())
                        && drivers.applyAsInt(image, link) == sender.brokerId())
                .isPresent();
    }
}
