package io.braid.broker.group.share;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.ConsumerGroup;
import io.braid.broker.group.ConsumerGroupRecord;
import io.braid.broker.group.ConsumerProtocol;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.RequestInfo;
import io.braid.protocol.message.ByteReader;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;

/** Wraps the protocols of the other group types, so that a core can also create share groups and read their records. Immutable. */
public final class ShareProtocol implements ConsumerProtocol {
    private final ConsumerProtocol others;
    private final ShareGroupConfig config;

    public ShareProtocol(ConsumerProtocol others, ShareGroupConfig config) {
        this.others = others;
        this.config = config;
    }

    @Override
    public ConsumerGroup newGroup(ConsumerGroupRecord first) {
        return first instanceof ShareRecord ? new ShareGroup(first.groupId(), config) : others.newGroup(first);
    }

    @Override
    public ConsumerGroupRecord read(byte type, String groupId, ByteReader key, ByteReader value) {
        return ShareRecord.hasType(type)
                ? ShareRecord.read(type, groupId, key, value)
                : others.read(type, groupId, key, value);
    }

    @Override
    public void heartbeat(
            DecisionContext context,
            ConsumerGroupHeartbeatRequestData request,
            RequestInfo from,
            Reply<ConsumerGroupHeartbeatResponseData> reply) {
        others.heartbeat(context, request, from, reply);
    }

    @Override
    public ConsumerGroupDescribeResponseData.DescribedGroup describe(DecisionContext context, String groupId) {
        return others.describe(context, groupId);
    }
}
