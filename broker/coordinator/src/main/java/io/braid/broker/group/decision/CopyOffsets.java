package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.CommitAdmission;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.OffsetLookup;
import io.braid.broker.group.TopicOffsets;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.broker.peer.CopyOffsetsResponse.Outcome;
import io.braid.broker.peer.CopyOffsetsResponse.Result;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.function.BiPredicate;
import org.apache.kafka.common.protocol.Errors;

/**
 * Stores a group's offsets from the source of a mirror link. A copy replaces or deletes only an earlier copy: it never replaces a
 * commit made on this cluster, and never changes a group that has members. An unchanged copy writes no record.
 */
public final class CopyOffsets extends GroupCall<CopyOffsetsRequest.Group, Result> {
    /** The source's epochs mean nothing here, and a Java consumer waits forever for an epoch above its leader's. */
    private static final int NO_LEADER_EPOCH = -1;

    private final GroupConfig config;
    private final BiPredicate<ClusterImage, TopicImage> accepts;
    private boolean restores;

    public CopyOffsets(
            CopyOffsetsRequest.Group group,
            GroupConfig config,
            BiPredicate<ClusterImage, TopicImage> accepts,
            Reply<Result> reply) {
        super(group.groupId(), group, reply);
        this.config = config;
        this.accepts = accepts;
    }

    @Override
    public void decide(DecisionContext context) {
        OffsetLookup lookup = new OffsetLookup(context.state().store(), true);
        for (CopyOffsetsRequest.Offset offset : request().offsets()) {
            context.image()
                    .topic(offset.topicId())
                    .ifPresent(topic -> lookup.request(committed(context, topic), offset.partition()));
        }
        lookup.load(context, later -> later.respond(reply(), copy(later, lookup)), this::reject);
    }

    /** Copies as many offsets as possible, and returns the most urgent outcome. */
    private Result copy(DecisionContext context, OffsetLookup lookup) {
        boolean inUse = context.group(groupId())
                .filter(group -> group.usesQueues() || (!restores && (!group.isEmpty() || group.hasPendingMembers())))
                .isPresent();
        CommitAdmission admission = new CommitAdmission(context, groupId(), "");
        Result result = Result.COPIED;
        for (CopyOffsetsRequest.Offset offset : request().offsets()) {
            TopicImage topic = context.image().topic(offset.topicId()).orElse(null);
            if (topic == null || offset.partition() >= topic.partitionCount()) {
                continue;
            }
            Outcome outcome;
            if (!accepts.test(context.image(), topic)) {
                outcome = topic.isMirrored() ? Outcome.RETRY : Outcome.COPIED;
            } else if (!lookup.knows(committed(context, topic), offset.partition())) {
                outcome = Outcome.RETRY; // the offset moved to the store during the lookup
            } else {
                CommittedOffset current = lookup.current(committed(context, topic), offset.partition());
                outcome = inUse ? compare(current, offset) : copy(context, current, admission, topic, offset);
            }
            result = result.or(new Result(outcome, topic.name()));
        }
        return result;
    }

    /** A group that already runs here lacks nothing if it has reached the source's offset. */
    private static Outcome compare(CommittedOffset current, CopyOffsetsRequest.Offset offset) {
        boolean reached = offset.offset() == CopyOffsetsRequest.Offset.DELETED
                || (current != null
                        && (current.isCopied()
                                ? current.offset() == offset.offset()
                                : current.offset() >= offset.offset()));
        return reached ? Outcome.COPIED : Outcome.HAS_MEMBERS;
    }

    private Outcome copy(
            DecisionContext context,
            CommittedOffset current,
            CommitAdmission admission,
            TopicImage topic,
            CopyOffsetsRequest.Offset offset) {
        int partition = offset.partition();
        if (offset.offset() == CopyOffsetsRequest.Offset.DELETED) {
            if (current != null && current.isCopied()) {
                context.write(new OffsetRemoved(groupId(), topic.name(), topic.id(), partition));
                context.state().addedPartitions().forget(context, groupId(), topic.id());
            }
            return Outcome.COPIED;
        }
        if (context.state().pending().has(groupId(), topic.name(), topic.id(), partition)) {
            return Outcome.COMMITTED_HERE;
        }
        // A position without its metadata is better than no position.
        boolean tooLarge = config.isMetadataTooLarge(offset.metadata());
        String metadata = tooLarge ? "" : offset.metadata();
        Outcome copied = tooLarge ? Outcome.METADATA_TOO_LARGE : Outcome.COPIED;

        if (current != null) {
            if (!current.isCopied()) {
                return current.offset() >= offset.offset() ? Outcome.COPIED : Outcome.COMMITTED_HERE;
            }
            // Rewriting an old copy keeps it from expiring for as long as the source has the offset.
            if (current.offset() == offset.offset()
                    && current.metadata().equals(metadata)
                    && context.nowMs() - current.commitMs() < config.offsetsRetentionMs() / 2) {
                return copied;
            }
        }
        Errors error = admission.check(topic, partition, metadata);
        if (error != Errors.NONE) {
            return error == Errors.INVALID_COMMIT_OFFSET_SIZE ? Outcome.NO_MEMORY : Outcome.RETRY;
        }
        context.commitOffset(
                "",
                new OffsetCommitted(
                        groupId(),
                        topic.name(),
                        topic.id(),
                        partition,
                        new CommittedOffset(
                                offset.offset(), NO_LEADER_EPOCH, metadata, context.nowMs(), CommittedOffset.COPIED)));
        context.state().starts().start(context, groupId(), !restores);
        return copied;
    }

    private TopicOffsets committed(DecisionContext context, TopicImage topic) {
        return context.state().offsets(groupId(), topic.name(), topic.id());
    }

    /** Also changes a group that has members, because they wait for the offsets of a restored topic. */
    public CopyOffsets forRestore() {
        restores = true;
        return this;
    }
}
