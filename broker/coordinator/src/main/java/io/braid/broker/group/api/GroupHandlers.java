package io.braid.broker.group.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.group.consumer.ServerAssignedProtocol;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.group.service.GroupService;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.share.QueueStateTopic;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.scan.ScanApis;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;

/** Registers the handlers of all group APIs except FindCoordinator, which also serves transactions. */
public record GroupHandlers(GroupService groups, MetadataSource metadata, Authorizer authorizer, Executor background) {
    public void addTo(HandlerTable.Builder table, ServerAssignedProtocol consumers) {
        GroupCoordinator coordinator = groups.coordinator();
        SingleGroupHandlers single = new SingleGroupHandlers(coordinator, authorizer);
        table.kafka(ApiKeys.JOIN_GROUP, single.join())
                .kafka(ApiKeys.SYNC_GROUP, new SyncGroupHandler(coordinator, authorizer))
                .kafka(ApiKeys.HEARTBEAT, single.heartbeat())
                .kafka(ApiKeys.LEAVE_GROUP, single.leave())
                .kafka(ApiKeys.CONSUMER_GROUP_HEARTBEAT, single.consumerHeartbeat(consumers))
                .kafka(ApiKeys.OFFSET_COMMIT, single.commit())
                .kafka(ApiKeys.OFFSET_FETCH, new OffsetFetchHandler(coordinator, authorizer))
                .kafka(ApiKeys.TXN_OFFSET_COMMIT, new TxnOffsetCommitHandler(coordinator, authorizer))
                .kafka(ApiKeys.OFFSET_DELETE, single.deleteOffsets())
                .kafka(ApiKeys.LIST_GROUPS, new ListGroupsHandler(coordinator, authorizer))
                .kafka(ApiKeys.DESCRIBE_GROUPS, GroupDescribeHandler.classic(coordinator, authorizer))
                .kafka(ApiKeys.CONSUMER_GROUP_DESCRIBE, GroupDescribeHandler.consumer(coordinator, authorizer))
                .kafka(ApiKeys.DELETE_GROUPS, new DeleteGroupsHandler(coordinator, authorizer))
                .vendor(
                        ScanApis.api(ScanApis.RESUME_POINTS),
                        new ResumePointsHandler(coordinator, metadata, authorizer))
                .vendor(PageApis.api(PageApis.GROUPS), new GroupsPageHandler(coordinator, authorizer))
                .vendor(
                        PageApis.api(PageApis.GROUP_MEMBERS),
                        new GroupMembersHandler(groups, metadata, authorizer, background))
                .vendor(
                        PageApis.api(PageApis.GROUP_PARTITIONS),
                        new GroupPartitionsHandler(groups, metadata, authorizer, background));
    }

    /** Registers the APIs of streams groups. */
    public void addStreamsTo(HandlerTable.Builder table, StreamsGroupHeartbeatHandler.TopicCreation topics) {
        GroupCoordinator coordinator = groups.coordinator();
        table.kafka(
                        ApiKeys.STREAMS_GROUP_HEARTBEAT,
                        new StreamsGroupHeartbeatHandler(coordinator, authorizer, topics, background))
                .kafka(ApiKeys.STREAMS_GROUP_DESCRIBE, GroupDescribeHandler.streams(coordinator, authorizer))
                .kafka(
                        ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                        new SingleGroupHandlers(coordinator, authorizer).topologyDescription());
    }

    /** Registers the membership APIs of share groups. */
    public void addSharesTo(HandlerTable.Builder table, QueueStateTopic stateTopic) {
        table.kafka(
                        ApiKeys.SHARE_GROUP_HEARTBEAT,
                        new ShareGroupHeartbeatHandler(groups.coordinator(), stateTopic, authorizer))
                .kafka(ApiKeys.SHARE_GROUP_DESCRIBE, GroupDescribeHandler.share(groups.coordinator(), authorizer));
    }
}
