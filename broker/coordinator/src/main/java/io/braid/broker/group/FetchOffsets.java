package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.assignment.ClassicConsumerCodec;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.image.CreationStamps;
import io.braid.image.TopicImage;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/**
 * Processes OffsetFetch for one group, for the requested partitions or for all that have an offset. A partition without
 * an offset returns -1 and no error, or 0 if it is one of the {@link AddedPartitions}.
 * A request for stable offsets gets a retriable error while an open transaction may
 * change the offset (KIP-447).
 */
public final class FetchOffsets extends GroupCall<OffsetFetchRequestGroup, OffsetFetchResponseGroup> {
    private static final int TOPIC_IDS_VERSION = 10;

    /** The error for a response that needs more heap than the entire coordinator budget. */
    public static final Errors TOO_LARGE = Errors.POLICY_VIOLATION;

    /** The estimated heap usage of one partition of a response. */
    static final int PARTITION_BYTES = 72;

    private final RequestInfo from;
    private final Predicate<String> mayDescribe;
    private final boolean stable;
    // By topic name. Null until the request names an unknown partition, because decoding the assignments is slow.
    private Map<String, Integer> highestAssigned;

    /**
     * @param mayDescribe tests whether the caller may describe a topic
     * @param stable whether to reject offsets that an open transaction may change
     */
    public FetchOffsets(
            OffsetFetchRequestGroup request,
            RequestInfo from,
            Predicate<String> mayDescribe,
            boolean stable,
            Reply<OffsetFetchResponseGroup> reply) {
        super(request.groupId(), request, reply);
        this.from = from;
        this.mayDescribe = mayDescribe;
        this.stable = stable;
    }

    @Override
    public void decide(DecisionContext context) {
        Errors error = context.group(groupId())
                .map(group -> group.checkFetch(request().memberId(), request().memberEpoch(), context.nowMs()))
                .orElse(Errors.NONE);
        OffsetFetchResponseGroup response =
                new OffsetFetchResponseGroup().setGroupId(groupId()).setErrorCode(error.code());
        GroupOffsets offsets = context.state().offsets(groupId());
        OffsetReads reads = new OffsetReads(context.state().store());
        if (error != Errors.NONE) {
            context.respond(reply(), response);
        } else if (request().topics() != null) {
            context.respondAfter(reads, reply(), response.setTopics(requestedOffsets(context, offsets, reads)));
        } else if (offsets == null
                || offsets.isOnHeap()
                || context.memory()
                        .mayHold(groupId(), from.user(), offsets.size() * PARTITION_BYTES, context.nowMs())) {
            context.respondAfter(reads, reply(), response.setTopics(all(context, offsets, reads)));
        } else {
            context.fail(reply(), TOO_LARGE);
        }
    }

    private List<OffsetFetchResponseTopics> all(DecisionContext context, GroupOffsets offsets, OffsetReads reads) {
        List<OffsetFetchResponseTopics> topics = new ArrayList<>();
        if (offsets == null) {
            return topics;
        }
        for (String name : offsets.topics()) {
            Optional<TopicImage> topic = context.image().topic(name).filter(known -> offsets.has(name, known.id()));
            if (topic.isPresent() && mayDescribe.test(name)) {
                OffsetFetchResponseTopics found = new OffsetFetchResponseTopics()
                        .setName(name)
                        .setTopicId(topic.get().id());
                IndexedOffsets committed = offsets.of(name);
                for (int partition : committed.partitions()) {
                    found.partitions()
                            .add(partitionResponse(
                                    context, reads, topic.get(), committed, partition, false, Errors.NONE));
                }
                topics.add(found);
            }
        }
        if (offsets.overflow() != null) {
            reads.finishWith(new OverflowListing(context, offsets.overflow(), mayDescribe, stable, topics));
        }
        return topics;
    }

    private List<OffsetFetchResponseTopics> requestedOffsets(
            DecisionContext context, GroupOffsets offsets, OffsetReads reads) {
        List<OffsetFetchResponseTopics> topics = new ArrayList<>();
        boolean byId = from.version() >= TOPIC_IDS_VERSION;
        for (OffsetFetchRequestTopics requested : request().topics()) {
            Optional<TopicImage> topic = byId
                    ? context.image().topic(requested.topicId())
                    : context.image().topic(requested.name());
            Optional<String> name = byId ? topic.map(TopicImage::name) : Optional.of(requested.name());
            Errors error = Errors.NONE;
            if (name.isPresent() && !mayDescribe.test(name.get())) {
                error = Errors.TOPIC_AUTHORIZATION_FAILED;
            } else if (byId && topic.isEmpty()) {
                // A client would take a topic that this broker has not seen yet for a deleted one, which has no offset.
                boolean newer =
                        CreationStamps.of(requested.topicId()) > context.image().version();
                error = newer ? Errors.UNSTABLE_OFFSET_COMMIT : Errors.UNKNOWN_TOPIC_ID;
            }
            OffsetFetchResponseTopics found =
                    new OffsetFetchResponseTopics().setName(name.orElse("")).setTopicId(requested.topicId());
            TopicOffsets committed = offsets == null || topic.isEmpty()
                    ? null
                    : offsets.of(topic.get().name(), topic.get().id());
            int firstAdded = topic.isEmpty() || error != Errors.NONE
                    ? AddedPartitions.NONE
                    : context.state()
                            .addedPartitions()
                            .first(context, groupId(), topic.get(), from.user(), isFromMember());
            for (int partition : requested.partitionIndexes()) {
                boolean added = topic.isEmpty()
                        ? error == Errors.NONE && isOfNewerTopic(context, requested.name(), partition)
                        : firstAdded != AddedPartitions.NONE
                                && partition >= firstAdded
                                && mayExist(context, topic.get(), partition);
                found.partitions()
                        .add(partitionResponse(context, reads, topic.orElse(null), committed, partition, added, error));
            }
            topics.add(found);
        }
        return topics;
    }

    private OffsetFetchResponsePartitions partitionResponse(
            DecisionContext context,
            OffsetReads reads,
            TopicImage topic,
            TopicOffsets committed,
            int partition,
            boolean added,
            Errors topicError) {
        boolean unstable = stable
                && topic != null
                && topicError == Errors.NONE
                && context.state().pending().has(groupId(), topic.name(), topic.id(), partition);
        // A consumer that found no offset now would ignore the restored one.
        boolean restoring = topic != null
                && topicError == Errors.NONE
                && context.image().restores().awaitsOffsets(topic);
        Errors error = unstable || restoring ? Errors.UNSTABLE_OFFSET_COMMIT : topicError;
        OffsetFetchResponsePartitions response = withoutOffset(partition).setErrorCode(error.code());
        if (error == Errors.NONE) {
            response.setCommittedOffset(added ? 0 : -1);
            reads.read(committed, partition, offset -> fill(response, offset));
        }
        return response;
    }

    /**
     * A client may discover a partition before this broker does. Kafka returns -1 for a partition that does not exist, so
     * an unknown one counts only in a view, or if a classic leader or an earlier coordinator has assigned it.
     */
    private boolean mayExist(DecisionContext context, TopicImage topic, int partition) {
        if (topic.isView() || partition < topic.partitionCount()) {
            return true;
        }
        if (context.group(groupId()).orElse(null) instanceof ConsumerGroup group) {
            return isFromMember()
                    && (!group.subscribedPatterns().isEmpty()
                            || (partition < Integer.MAX_VALUE
                                    && group.ownsSince(
                                            request().memberId(),
                                            request().memberEpoch(),
                                            topic.id(),
                                            RangeSet.range(partition, partition + 1))));
        }
        return isAssignedByLeader(context, topic.name(), partition);
    }

    /** A topic that a member reads before this broker knows it is newer than the group's start. */
    private boolean isOfNewerTopic(DecisionContext context, String topic, int partition) {
        return partition >= 0
                && context.state().starts().has(groupId())
                && (isFromMember()
                        ? context.group(groupId())
                                .filter(group -> group.isSubscribedTo(Uuid.ZERO_UUID, topic))
                                .isPresent()
                        : isAssignedByLeader(context, topic, partition));
    }

    private boolean isFromMember() {
        return request().memberId() != null && request().memberEpoch() > 0;
    }

    private boolean isAssignedByLeader(DecisionContext context, String topic, int partition) {
        if (highestAssigned == null) {
            highestAssigned = new HashMap<>();
            if (context.group(groupId()).orElse(null) instanceof ClassicGroup group) {
                group.members()
                        .forEach(member -> ClassicConsumerCodec.highestPartitions(member.assignment())
                                .forEach((name, highest) -> highestAssigned.merge(name, highest, Math::max)));
            }
        }
        return partition <= highestAssigned.getOrDefault(topic, -1);
    }

    static OffsetFetchResponsePartitions withoutOffset(int partition) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(partition)
                .setCommittedOffset(-1)
                .setCommittedLeaderEpoch(-1)
                .setMetadata("");
    }

    static void fill(OffsetFetchResponsePartitions response, CommittedOffset offset) {
        response.setCommittedOffset(offset.offset())
                .setCommittedLeaderEpoch(offset.leaderEpoch())
                .setMetadata(offset.metadata());
    }
}
