package io.braid.broker.group.streams;

import io.braid.broker.coordinator.CoordinatorMemory.Growth;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.ConsumerGroup;
import io.braid.broker.group.ConsumerGroupRecord;
import io.braid.broker.group.ConsumerProtocol;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.consumer.AssignedGroup;
import io.braid.broker.group.consumer.ConsumerRecord.EpochChanged;
import io.braid.broker.group.streams.StreamsRecord.Shared;
import io.braid.controller.MetadataVersion;
import io.braid.protocol.message.ByteReader;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * The entry point to streams groups (KIP-1071). It also wraps the consumer protocol, so that a core can create groups
 * and read records of both types. Immutable.
 */
public final class StreamsProtocol implements ConsumerProtocol {
    /**
     * The outcome of a heartbeat.
     *
     * @param topicsToCreate the internal topics that the handler must create with the member's permissions
     */
    public record HeartbeatResult(StreamsGroupHeartbeatResponseData response, List<CreatableTopic> topicsToCreate) {
        HeartbeatResult(StreamsGroupHeartbeatResponseData response) {
            this(response, List.of());
        }
    }

    private final ConsumerProtocol consumers;
    private final StreamsGroupConfig config;

    public StreamsProtocol(ConsumerProtocol consumers, StreamsGroupConfig config) {
        this.consumers = consumers;
        this.config = config;
    }

    public static StreamsGroupHeartbeatResponseData errorResponse(ApiError error) {
        return new StreamsGroupHeartbeatResponseData()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.messageWithFallback());
    }

    /** Processes StreamsGroupHeartbeat. A joining member converts an empty group of another type, which keeps its offsets. */
    public HeartbeatResult streamsHeartbeat(DecisionContext context, CheckedHeartbeat checked, RequestInfo from) {
        String groupId = checked.request().groupId();
        Group present = context.group(groupId).orElse(null);
        if (!(present instanceof StreamsGroup)) {
            ApiError error = checkNewGroup(context, checked.request(), present);
            if (error.isFailure()) {
                return new HeartbeatResult(errorResponse(error));
            }
            if (!context.admits(groupId, from.user(), StreamsHeartbeat.bytesOfNewGroup(checked, from), Growth.NEW)) {
                return new HeartbeatResult(StreamsHeartbeat.outOfMemory());
            }
            if (present instanceof ClassicGroup classic) {
                classic.removeForUpgrade(context);
            } else if (present != null) {
                present.remove(context);
            }
            context.write(new Shared(new EpochChanged(groupId, AssignedGroup.FIRST_EPOCH, 0, context.nowMs())));
        }
        StreamsGroup group = (StreamsGroup) context.group(groupId).orElseThrow();
        StreamsGroupHeartbeatResponseData response = new StreamsHeartbeat(group, context, checked, from).decide();
        return response.memberEpoch() > 0
                ? new HeartbeatResult(
                        response, group.internalTopics().startAttempt(group.plan(context.image()), context.nowMs()))
                : new HeartbeatResult(response);
    }

    private static ApiError checkNewGroup(
            DecisionContext context, StreamsGroupHeartbeatRequestData request, Group present) {
        int level = context.image().metadataVersion();
        if (level < MetadataVersion.STREAMS_GROUPS) {
            return new ApiError(
                    Errors.UNSUPPORTED_VERSION,
                    "Streams groups require metadata.version " + MetadataVersion.STREAMS_GROUPS
                            + ", and the cluster has " + level + ". Raise it, or set group.protocol=classic.");
        }
        if (request.memberEpoch() != 0) {
            // Unlike GROUP_ID_NOT_FOUND, this error makes the member join again.
            return new ApiError(Errors.UNKNOWN_MEMBER_ID, notFound(request.groupId(), present != null));
        }
        if (present != null && present.usesQueues()) {
            return new ApiError(Errors.GROUP_ID_NOT_FOUND, notFound(request.groupId(), true));
        }
        return present == null || present.isEmpty()
                ? ApiError.NONE
                : new ApiError(
                        Errors.GROUP_ID_NOT_FOUND,
                        notFound(request.groupId(), true)
                                + " Stop its members and wait until it is empty before you change group.protocol.");
    }

    /** Keeps the reason why internal topics could not be created, so that the members can report it. */
    public void onTopicsNotCreated(DecisionContext context, String groupId, String reason) {
        if (context.group(groupId).orElse(null) instanceof StreamsGroup group) {
            group.internalTopics().onFailed(reason);
        }
    }

    /** Returns one group's entry in a StreamsGroupDescribe response, which may be an error. */
    public DescribedGroup describeStreams(DecisionContext context, String groupId) {
        if (context.group(groupId).orElse(null) instanceof StreamsGroup group) {
            return StreamsGroupDescriber.of(group, context.image());
        }
        return new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode((groupId.isEmpty() ? Errors.INVALID_GROUP_ID : Errors.GROUP_ID_NOT_FOUND).code())
                .setErrorMessage(notFound(groupId, context.exists(groupId)));
    }

    private static String notFound(String groupId, boolean exists) {
        return "Group " + groupId + (exists ? " is not a streams group." : " not found.");
    }

    @Override
    public ConsumerGroup newGroup(ConsumerGroupRecord first) {
        return first instanceof StreamsRecord ? new StreamsGroup(first.groupId(), config) : consumers.newGroup(first);
    }

    @Override
    public ConsumerGroupRecord read(byte type, String groupId, ByteReader key, ByteReader value) {
        return type >= StreamsRecord.FIRST
                ? StreamsRecord.read(type, groupId, key, value)
                : consumers.read(type, groupId, key, value);
    }

    @Override
    public void heartbeat(
            DecisionContext context,
            ConsumerGroupHeartbeatRequestData request,
            RequestInfo from,
            Reply<ConsumerGroupHeartbeatResponseData> reply) {
        consumers.heartbeat(context, request, from, reply);
    }

    @Override
    public ConsumerGroupDescribeResponseData.DescribedGroup describe(DecisionContext context, String groupId) {
        return consumers.describe(context, groupId);
    }
}
