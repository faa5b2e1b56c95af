package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.CommitAdmission;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.image.TopicImage;
import io.braid.protocol.MetadataVersionTag;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes OffsetCommit from a member, or from any client while the group is empty. Topics are identified by name, or
 * by id from version 10. Each partition has its own error code. A large request is decided in slices, each of which validates
 * the member again. Owned by the core's thread.
 */
public final class CommitOffsets extends GroupCall<OffsetCommitRequestData, OffsetCommitResponseData> {
    /** The first version that returns GROUP_ID_NOT_FOUND for an unknown group (KIP-848). */
    private static final int GROUP_NOT_FOUND_VERSION = 9;

    private static final int TOPIC_IDS_VERSION = 10;

    /** The approximate size of a small commit's records: about 100 offsets without metadata. */
    private static final int SMALL_BYTES = 8 << 10;

    /** The number of offsets in one decision, which delays the appends of the shard's thread. */
    static final int SLICE_OFFSETS = 512;

    private final RequestInfo from;
    private final GroupConfig config;
    private final CommitChecks checks;
    private final OffsetCommitResponseData response = new OffsetCommitResponseData();

    // Null before the first slice.
    private CommitAdmission admission;
    private int finishedTopics;

    /** @param mayRead tests whether the caller may read a topic */
    public CommitOffsets(
            OffsetCommitRequestData request,
            RequestInfo from,
            GroupConfig config,
            Predicate<String> mayRead,
            Reply<OffsetCommitResponseData> reply) {
        super(request.groupId(), request, reply);
        this.from = from;
        this.config = config;
        this.checks =
                new CommitChecks(request.groupId(), request.memberId(), request.generationIdOrMemberEpoch(), mayRead);
    }

    @Override
    public boolean isSmall() {
        long bytes = 0;
        for (OffsetCommitRequestTopic topic : request().topics()) {
            bytes += CommitAdmission.RECORD_BYTES;
            for (OffsetCommitRequestPartition partition : topic.partitions()) {
                String metadata = Objects.requireNonNullElse(partition.committedMetadata(), "");
                bytes += CommitAdmission.RECORD_BYTES + groupId().length() + metadata.length();
                if (bytes > SMALL_BYTES) {
                    return false;
                }
            }
        }
        return bytes <= SMALL_BYTES;
    }

    @Override
    public boolean isUnfinished() {
        return admission != null && finishedTopics < request().topics().size();
    }

    @Override
    public void decide(DecisionContext context) {
        admission = admission == null ? new CommitAdmission(context, groupId(), from.user()) : admission;
        Errors groupError = checkGroup(context);
        for (int room = SLICE_OFFSETS; room > 0 && isUnfinished(); ) {
            room -= Math.max(1, continueTopic(context, groupError, room));
        }
        if (!isUnfinished()) {
            context.respond(reply(), response);
        }
    }

    /** Commits up to {@code room} offsets of the first unfinished topic, and returns their number. */
    private int continueTopic(DecisionContext context, Errors groupError, int room) {
        OffsetCommitRequestTopic requested = request().topics().get(finishedTopics);
        boolean byId = from.version() >= TOPIC_IDS_VERSION;
        Optional<TopicImage> topic = byId
                ? context.image().topic(requested.topicId())
                : context.image().topic(requested.name());
        Errors topicError = checks.topicError(byId, topic, requested.name());
        if (topicError == Errors.UNKNOWN_TOPIC_ID
                && response.unknownTaggedFields().isEmpty()) {
            MetadataVersionTag.add(response, context.image().version()); // shows whether the topic is deleted or new
        }
        if (response.topics().size() == finishedTopics) {
            response.topics()
                    .add(new OffsetCommitResponseTopic()
                            .setName(requested.name())
                            .setTopicId(requested.topicId()));
        }
        List<OffsetCommitResponsePartition> results =
                response.topics().get(finishedTopics).partitions();
        int count = Math.min(room, requested.partitions().size() - results.size());
        for (OffsetCommitRequestPartition partition :
                requested.partitions().subList(results.size(), results.size() + count)) {
            Errors error = topicError != Errors.NONE ? topicError : commit(context, groupError, topic.get(), partition);
            results.add(new OffsetCommitResponsePartition()
                    .setPartitionIndex(partition.partitionIndex())
                    .setErrorCode(error.code()));
        }
        finishedTopics += results.size() == requested.partitions().size() ? 1 : 0;
        return count;
    }

    private Errors commit(
            DecisionContext context, Errors groupError, TopicImage topic, OffsetCommitRequestPartition partition) {
        int index = partition.partitionIndex();
        Errors error = CommitChecks.partitionError(topic, index);
        error = error != Errors.NONE ? error : checks.memberError(context, groupError, topic, index);
        error = error != Errors.NONE ? error : metadataError(partition);
        error = error != Errors.NONE ? error : admission.check(topic, index, partition.committedMetadata());
        if (error == Errors.NONE) {
            write(context, topic, partition);
        }
        return error;
    }

    private Errors checkGroup(DecisionContext context) {
        int generation = request().generationIdOrMemberEpoch();
        Optional<Group> group = context.group(groupId());
        if (group.isPresent()) {
            return group.get()
                    .checkCommit(
                            request().memberId(),
                            request().groupInstanceId(),
                            generation,
                            from.version(),
                            context.nowMs());
        }
        if (generation < 0) {
            return Errors.NONE; // a consumer with manual assignment
        }
        return from.version() >= GROUP_NOT_FOUND_VERSION ? Errors.GROUP_ID_NOT_FOUND : Errors.ILLEGAL_GENERATION;
    }

    private Errors metadataError(OffsetCommitRequestPartition partition) {
        return config.isMetadataTooLarge(partition.committedMetadata())
                ? Errors.OFFSET_METADATA_TOO_LARGE
                : Errors.NONE;
    }

    private void write(DecisionContext context, TopicImage topic, OffsetCommitRequestPartition partition) {
        long expireMs = request().retentionTimeMs() < 0
                ? CommittedOffset.NO_EXPIRY
                : context.nowMs() + request().retentionTimeMs();
        context.commitOffset(
                checks.validatedMember(),
                new OffsetCommitted(
                        groupId(),
                        topic.name(),
                        topic.id(),
                        partition.partitionIndex(),
                        new CommittedOffset(
                                partition.committedOffset(),
                                partition.committedLeaderEpoch(),
                                Objects.requireNonNullElse(partition.committedMetadata(), ""),
                                CommitOrder.ofPlainCommit(context, groupId(), topic, partition.partitionIndex()),
                                expireMs)));
    }
}
