package io.braid.broker.group.decision;

import io.braid.broker.group.ClassicGroup;
import io.braid.broker.group.ClassicState;
import io.braid.broker.group.ConsumerGroup;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Processes a classic Heartbeat: renews the session and notifies the member of a rebalance. */
public record Heartbeat(HeartbeatRequestData request) {

    public HeartbeatResponseData decide(DecisionContext context) {
        Group known = context.group(request.groupId()).orElse(null);
        Errors error = Errors.UNKNOWN_MEMBER_ID;
        if (known instanceof ConsumerGroup other) {
            error = other.classicHeartbeat(context, request);
        } else if (request.groupId().isEmpty()) {
            error = Errors.INVALID_GROUP_ID;
        } else if (known instanceof ClassicGroup group) {
            error = beat(context, group);
        }
        return new HeartbeatResponseData().setErrorCode(error.code());
    }

    private Errors beat(DecisionContext context, ClassicGroup group) {
        Errors error = group.checkGeneration(request.memberId(), request.groupInstanceId(), request.generationId());
        if (error != Errors.NONE) {
            return error;
        }
        group.renewSession(group.member(request.memberId()).orElseThrow(), context.nowMs());
        if (group.unassigned().check(context)) {
            group.rebalance().prepare(context);
        }
        return group.state() == ClassicState.PREPARING ? Errors.REBALANCE_IN_PROGRESS : Errors.NONE;
    }
}
