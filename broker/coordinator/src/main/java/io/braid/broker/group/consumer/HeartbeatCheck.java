package io.braid.broker.group.consumer;

import io.braid.broker.pattern.ClientPattern;
import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Validates a ConsumerGroupHeartbeat independently of the group's state (KIP-848, "request validation"). */
public final class HeartbeatCheck {
    /** The first version in which the client must generate the member id (KIP-1082). */
    private static final short CLIENT_MEMBER_ID_VERSION = 1;

    /** The maximum size of a subscription, in characters. A subscription must fit in one record. */
    public static final int MAX_SUBSCRIPTION_LENGTH = 8 << 20;

    private HeartbeatCheck() {}

    static ApiError check(ConsumerGroupHeartbeatRequestData request, short version, List<String> assignors) {
        int epoch = request.memberEpoch();
        if (request.groupId().isBlank()) {
            return invalid("GroupId can't be empty.");
        }
        if (request.memberId().isBlank() && (epoch != 0 || version >= CLIENT_MEMBER_ID_VERSION)) {
            return invalid("MemberId can't be empty.");
        }
        if (blank(request.instanceId())) {
            return invalid("InstanceId can't be empty.");
        }
        if (blank(request.rackId())) {
            return invalid("RackId can't be empty.");
        }
        if (length(request) > MAX_SUBSCRIPTION_LENGTH) {
            return invalid("The subscription is longer than " + MAX_SUBSCRIPTION_LENGTH + " characters.");
        }
        if (epoch < Member.STATIC_LEAVE_EPOCH) {
            return invalid("MemberEpoch is invalid.");
        }
        if (epoch == Member.STATIC_LEAVE_EPOCH && request.instanceId() == null) {
            return invalid("InstanceId can't be null.");
        }
        if (epoch < 0) {
            return ApiError.NONE;
        }
        if (epoch == 0 && request.rebalanceTimeoutMs() < 0) {
            return invalid("RebalanceTimeoutMs must be provided in first request.");
        }
        if (epoch == 0
                && (request.topicPartitions() == null
                        || !request.topicPartitions().isEmpty())) {
            return invalid("TopicPartitions must be empty when (re-)joining.");
        }
        if (epoch == 0 && request.subscribedTopicNames() == null && request.subscribedTopicRegex() == null) {
            return invalid("Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.");
        }
        String assignor = request.serverAssignor();
        if (assignor != null && !assignors.contains(assignor)) {
            return new ApiError(
                    Errors.UNSUPPORTED_ASSIGNOR,
                    "ServerAssignor " + assignor + " is not supported. Supported assignors: "
                            + String.join(", ", assignors) + ".");
        }
        return checkRegex(request.subscribedTopicRegex());
    }

    private static ApiError checkRegex(String regex) {
        if (regex == null || regex.isEmpty()) {
            return ApiError.NONE;
        }
        try {
            TopicPattern.compile(regex);
            return ApiError.NONE;
        } catch (IllegalArgumentException e) {
            String quoted = regex.length() > ClientPattern.MAX_LENGTH ? "" : "`" + regex + "` ";
            return new ApiError(
                    Errors.INVALID_REGULAR_EXPRESSION,
                    "SubscribedTopicRegex " + quoted + "is not a valid regular expression: " + e.getMessage() + ".");
        }
    }

    private static long length(ConsumerGroupHeartbeatRequestData request) {
        long length = length(request.memberId())
                + length(request.instanceId())
                + length(request.rackId())
                + length(request.subscribedTopicRegex());
        if (request.subscribedTopicNames() != null) {
            for (String name : request.subscribedTopicNames()) {
                length += length(name) + 1;
            }
        }
        return length;
    }

    private static long length(String text) {
        return text == null ? 0 : text.length();
    }

    private static boolean blank(String text) {
        return text != null && text.isBlank();
    }

    private static ApiError invalid(String message) {
        return new ApiError(Errors.INVALID_REQUEST, message);
    }
}
