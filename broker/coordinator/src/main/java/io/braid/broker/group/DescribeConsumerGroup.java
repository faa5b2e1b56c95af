package io.braid.broker.group;

import io.braid.broker.coordinator.Reply;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Processes ConsumerGroupDescribe for one group. */
final class DescribeConsumerGroup extends GroupCall<String, DescribedGroup> {
    private final ConsumerProtocol protocol;

    DescribeConsumerGroup(String groupId, ConsumerProtocol protocol, Reply<DescribedGroup> reply) {
        super(groupId, groupId, reply);
        this.protocol = protocol;
    }

    @Override
    public void decide(DecisionContext context) {
        context.respond(
                reply(),
                groupId().isEmpty()
                        ? new DescribedGroup().setErrorCode(Errors.INVALID_GROUP_ID.code())
                        : protocol.describe(context, groupId()));
    }
}
