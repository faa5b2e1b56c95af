package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;

/** Processes ConsumerGroupHeartbeat, the only membership request of the consumer protocol (KIP-848). */
final class ConsumerHeartbeat extends GroupCall<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> {
    private final RequestInfo from;
    private final ConsumerProtocol protocol;

    ConsumerHeartbeat(
            ConsumerGroupHeartbeatRequestData request,
            RequestInfo from,
            ConsumerProtocol protocol,
            Reply<ConsumerGroupHeartbeatResponseData> reply) {
        super(request.groupId(), request, reply);
        this.from = from;
        this.protocol = protocol;
    }

    @Override
    public void decide(DecisionContext context) {
        protocol.heartbeat(context, request(), from, reply());
    }
}
