package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.CommitAdmission;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.EndedTransactions;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.OffsetLookup;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.TopicOffsets;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.OffsetPending;
import io.braid.image.TopicImage;
import io.braid.protocol.MetadataVersionTag;
import io.braid.protocol.TopicIdTag;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes TxnOffsetCommit: a producer commits a group's offsets in its transaction, on behalf of a member or, with
 * older clients, without one. This offsets partition has already been added to the transaction.
 */
public final class CommitOffsetsInTransaction
        extends GroupCall<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData> {
    private static final int TOPIC_IDS_VERSION = 6;
    /** The OffsetCommit version whose validation rules apply. */
    private static final short COMMIT_VERSION = 9;

    private final RequestInfo from;
    private final GroupConfig config;
    private final CommitChecks checks;
    private final long stamp;
    private final long joinedMs;

    /**
     * @param mayRead tests whether the caller may read a topic
     * @param stamp identifies the transaction; see {@link io.braid.broker.transaction.TransactionEnd}
     * @param joinedMs when this partition asked to be added to the transaction
     */
    public CommitOffsetsInTransaction(
            TxnOffsetCommitRequestData request,
            RequestInfo from,
            GroupConfig config,
            Predicate<String> mayRead,
            long stamp,
            long joinedMs,
            Reply<TxnOffsetCommitResponseData> reply) {
        super(request.groupId(), request, reply);
        this.from = from;
        this.config = config;
        this.checks =
                new CommitChecks(request.groupId(), request.memberId(), request.generationIdOrMemberEpoch(), mayRead);
        this.stamp = stamp;
        this.joinedMs = joinedMs;
    }

    @Override
    public void decide(DecisionContext context) {
        decide(context, new OffsetLookup(context.state().store(), false));
    }

    private void decide(DecisionContext context, OffsetLookup lookup) {
        if (!needsLoad(context, lookup)) {
            commit(context, lookup);
            return;
        }
        OffsetLookup next = new OffsetLookup(context.state().store(), false);
        for (TxnOffsetCommitRequestTopic requested : request().topics()) {
            TopicOffsets committed = committed(context, requested);
            requested.partitions().forEach(partition -> next.request(committed, partition.partitionIndex()));
        }
        next.load(context, later -> decide(later, next), this::reject);
    }

    /** Returns whether a committed offset that is only on disk may have a commit time in the future. */
    private boolean needsLoad(DecisionContext context, OffsetLookup lookup) {
        for (TxnOffsetCommitRequestTopic requested : request().topics()) {
            TopicOffsets committed = committed(context, requested);
            for (TxnOffsetCommitRequestPartition partition : requested.partitions()) {
                if (CommitOrder.latestMs(lookup, committed, partition.partitionIndex(), context.nowMs())
                        == CommitOrder.UNKNOWN) {
                    return true;
                }
            }
        }
        return false;
    }

    private TopicOffsets committed(DecisionContext context, TxnOffsetCommitRequestTopic requested) {
        return topic(context, requested)
                .map(topic -> context.state().offsets(groupId(), topic.name(), topic.id()))
                .orElse(null);
    }

    private Optional<TopicImage> topic(DecisionContext context, TxnOffsetCommitRequestTopic requested) {
        Optional<Uuid> id = idOf(requested);
        return id.isPresent()
                ? context.image().topic(id.get())
                : context.image().topic(requested.name());
    }

    private Optional<Uuid> idOf(TxnOffsetCommitRequestTopic requested) {
        return from.version() >= TOPIC_IDS_VERSION ? Optional.of(requested.topicId()) : TopicIdTag.of(requested);
    }

    private void commit(DecisionContext context, OffsetLookup lookup) {
        Errors groupError = groupError(context);
        CommitAdmission admission = new CommitAdmission(context, groupId(), from.user());
        TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
        for (TxnOffsetCommitRequestTopic requested : request().topics()) {
            boolean byId = idOf(requested).isPresent();
            Optional<TopicImage> topic = topic(context, requested);
            if (byId
                    && topic.isEmpty()
                    && groupError == Errors.NONE
                    && response.unknownTaggedFields().isEmpty()) {
                // Lets the producer skip a deleted topic. A fenced member must abort instead.
                MetadataVersionTag.add(response, context.image().version());
            }
            TxnOffsetCommitResponseTopic result =
                    new TxnOffsetCommitResponseTopic().setName(requested.name()).setTopicId(requested.topicId());
            for (TxnOffsetCommitRequestPartition partition : requested.partitions()) {
                Errors error = checks.topicError(byId, topic, requested.name());
                error = error != Errors.NONE ? error : partitionError(topic.get(), partition);
                error = error != Errors.NONE
                        ? error
                        : checks.memberError(context, groupError, topic.get(), partition.partitionIndex());
                error = error != Errors.NONE
                        ? error
                        : admission.checkPending(
                                request().producerId(),
                                topic.get(),
                                partition.partitionIndex(),
                                partition.committedMetadata());
                if (error == Errors.NONE) {
                    write(context, lookup, topic.get(), partition);
                }
                result.partitions()
                        .add(new TxnOffsetCommitResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error.code()));
            }
            response.topics().add(result);
        }
        context.respond(reply(), response);
    }

    private Errors groupError(DecisionContext context) {
        if (context.nowMs() - joinedMs > EndedTransactions.JOIN_VALID_MS) {
            return Errors.COORDINATOR_NOT_AVAILABLE; // the retry checks again that the transaction is open
        }
        if (context.hasEnded(request().producerId(), stamp)) {
            return Errors.INVALID_PRODUCER_EPOCH;
        }
        int generation = request().generationIdOrMemberEpoch();
        boolean ofNobody =
                generation < 0 && request().memberId().isEmpty() && request().groupInstanceId() == null;
        Optional<Group> group = context.group(groupId());
        if (ofNobody) {
            return Errors.NONE;
        }
        if (group.isEmpty()) {
            return generation < 0 ? Errors.NONE : Errors.ILLEGAL_GENERATION;
        }
        Errors error = group.get()
                .checkCommit(
                        request().memberId(), request().groupInstanceId(), generation, COMMIT_VERSION, context.nowMs());
        return error == Errors.STALE_MEMBER_EPOCH ? Errors.ILLEGAL_GENERATION : error;
    }

    private Errors partitionError(TopicImage topic, TxnOffsetCommitRequestPartition partition) {
        Errors error = CommitChecks.partitionError(topic, partition.partitionIndex());
        return error == Errors.NONE && config.isMetadataTooLarge(partition.committedMetadata())
                ? Errors.OFFSET_METADATA_TOO_LARGE
                : error;
    }

    private void write(
            DecisionContext context, OffsetLookup lookup, TopicImage topic, TxnOffsetCommitRequestPartition partition) {
        context.write(
                new OffsetPending(
                        groupId(),
                        request().producerId(),
                        request().producerEpoch(),
                        stamp,
                        topic.name(),
                        topic.id(),
                        partition.partitionIndex(),
                        new CommittedOffset(
                                partition.committedOffset(),
                                partition.committedLeaderEpoch(),
                                Objects.requireNonNullElse(partition.committedMetadata(), ""),
                                CommitOrder.ofPendingCommit(
                                        context, lookup, groupId(), topic, partition.partitionIndex()),
                                CommittedOffset.NO_EXPIRY)),
                checks.validatedMember());
    }
}
