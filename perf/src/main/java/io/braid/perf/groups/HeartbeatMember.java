package io.braid.perf.groups;

import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * The heartbeat state of the only member of a KIP-848 group. It joins, acknowledges its assignment immediately, and
 * then keeps its session alive. Owned by one thread.
 */
final class HeartbeatMember {
    private static final int REBALANCE_TIMEOUT_MS = 300_000;

    private final String group;
    private final String topic;
    private final String id = UUID.randomUUID().toString();
    private int epoch;
    private List<TopicPartitions> owned = List.of();
    private boolean sendFullRequest = true;

    HeartbeatMember(String group, String topic) {
        this.group = group;
        this.topic = topic;
    }

    String group() {
        return group;
    }

    /** Returns whether the member has joined and acknowledged its assignment. */
    boolean joined() {
        return epoch > 0 && !sendFullRequest;
    }

    /** Returns the next heartbeat. If nothing changed, it contains only the member id and epoch. */
    ConsumerGroupHeartbeatRequestData next() {
        ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(epoch);
        if (sendFullRequest) {
            request.setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                    .setSubscribedTopicNames(List.of(topic))
                    .setTopicPartitions(owned);
        }
        return request;
    }

    /**
     * Handles the response to {@link #next}.
     *
     * @return NONE, or a retriable error
     * @throws IllegalStateException if the error is not retriable
     */
    Errors onResponse(ConsumerGroupHeartbeatResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        switch (error) {
            case NONE -> accept(response);
            case COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR -> {}
            case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID -> {
                epoch = 0;
                owned = List.of();
                sendFullRequest = true;
            }
            default ->
                throw new IllegalStateException(
                        "heartbeat of group " + group + " failed: " + error + " " + response.errorMessage());
        }
        return error;
    }

    /** Applies a successful response. After a full heartbeat, it contains the assignment even if unchanged. */
    private void accept(ConsumerGroupHeartbeatResponseData response) {
        sendFullRequest = epoch == 0;
        epoch = response.memberEpoch();
        if (response.assignment() != null) {
            List<TopicPartitions> given = response.assignment().topicPartitions().stream()
                    .map(one -> new TopicPartitions().setTopicId(one.topicId()).setPartitions(one.partitions()))
                    .toList();
            sendFullRequest |= !given.equals(owned);
            owned = given;
        }
    }
}
