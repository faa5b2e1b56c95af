package io.braid.broker.mirror.promote;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.sync.SyncNote;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.link.Promotion;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * The calls that a {@link Promoter} makes for one link. None may block. The message of a failure is shown to the operator,
 * and the promoter repeats the call.
 */
public interface PromotionCalls {
    /** A partition of a mirrored topic. */
    record Partition(TopicImage topic, int index) {
        /** Returns the name for messages, such as "orders-3". */
        public String label() {
            return topic.name() + "-" + index;
        }
    }

    /**
     * The end of a partition at the source.
     *
     * @param offset the high watermark, or -1 if the source has no such partition
     * @param diverged whether the source ends at the same offset as the copy, but with other records
     */
    record SourceEnd(long offset, boolean diverged) {
        public static final SourceEnd MISSING = new SourceEnd(-1, false);
    }

    /** Proposes a command. The result's version is that of the first image that reflects the command. */
    CompletableFuture<CommandResult> submit(Command command);

    /** Copies the source's new topics, partitions and settings once more, and returns the gaps that remain. */
    CompletableFuture<List<SyncNote>> discover();

    /**
     * Returns the promotion's partitions that have changed at the source since the previous call, or empty if they are unknown.
     *
     * @param restart whether to ignore all earlier changes
     */
    CompletableFuture<Optional<List<TopicPartition>>> sourceChanges(Promotion promotion, boolean restart);

    /**
     * Returns the partitions that the leaders in {@code image} are fetching or that have an open transaction, or empty if they are unknown.
     *
     * @param confirm whether every other partition without a fault must have equaled the source at some time during the call
     */
    CompletableFuture<Optional<List<TopicPartition>>> unsettled(ClusterImage image, TopicScope scope, boolean confirm);

    /**
     * Returns the state of each copy, in order, as its leader reports it after applying {@code image}.
     *
     * @param abort whether the leaders first abort the open transactions of the partitions' topics
     */
    CompletableFuture<List<CopyEnd>> copyEnds(ClusterImage image, List<Partition> partitions, boolean abort);

    /** Compares each partition's copy with the source, and returns the source's ends in order. */
    CompletableFuture<List<SourceEnd>> sourceEnds(List<Partition> partitions, List<CopyEnd> copies);

    /** Copies the group offsets of some topics for the last time, and returns a note for each group that differs. */
    CompletableFuture<List<SyncNote>> finishOffsets(Predicate<String> topics);

    /** Returns the link's last known lag and its notes. */
    CompletableFuture<MirrorActivity> activity();

    /** Completes when the running brokers have applied the image. */
    CompletableFuture<Void> announce(ClusterImage image);
}
