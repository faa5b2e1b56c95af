package io.braid.broker.node.security;

import static io.braid.broker.node.security.AccessRow.allTopics;
import static io.braid.broker.node.security.AccessRow.cluster;
import static io.braid.broker.node.security.AccessRow.group;
import static io.braid.broker.node.security.AccessRow.topic;
import static io.braid.broker.node.security.AccessRow.transaction;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.braid.broker.feed.ChangesRequest;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.RulesRequest;
import io.braid.broker.feed.SchemasRequest;
import io.braid.broker.feed.ShardPartitionsRequest;
import io.braid.broker.feed.SyncErasuresRequest;
import io.braid.broker.feed.TopicChangesRequest;
import io.braid.broker.group.streams.StreamsRequests;
import io.braid.broker.node.RawShareMember;
import io.braid.broker.node.security.AccessRow.Names;
import io.braid.broker.node.security.AccessRow.Permission;
import io.braid.broker.operator.AlterErasuresRequest;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.BackupRequest;
import io.braid.broker.operator.DescribeHealthRequest;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.broker.operator.DescribeMovesRequest;
import io.braid.broker.operator.DescribeQueuesRequest;
import io.braid.broker.operator.DescribeShardsRequest;
import io.braid.broker.operator.EndRestoreRequest;
import io.braid.broker.operator.EraseRequest;
import io.braid.broker.operator.ListErasuresRequest;
import io.braid.broker.operator.ListQueuesRequest;
import io.braid.broker.operator.ListRestoresRequest;
import io.braid.broker.operator.MirrorTopicsRequest;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.RedriveQueuesRequest;
import io.braid.broker.operator.RestartCheckRequest;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.broker.operator.StartRestoreRequest;
import io.braid.broker.operator.StorageRequest;
import io.braid.controller.Command;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import io.braid.protocol.keys.AppendKeysRequest;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.page.DeletePrefixRequest;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupPartitionsRequest;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.ListPageRequest;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.SchemaRegistryRequest;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.scan.ListMatchesRequest;
import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.Matches;
import io.braid.protocol.scan.NamedPartition;
import io.braid.protocol.scan.PatternSlots;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePointsRequest;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ShardPosition;
import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.WatchApi;
import io.braid.quorum.message.DescribeBalancerRequest;
import io.braid.quorum.message.SubmitCommandRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterControllerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * The permissions that each request requires. Covers the table "Operations in Kafka" of Kafka's documentation, as
 * KafkaApis and ControllerApis implement it, and Braid's own requests. Destructive requests come last.
 */
final class AccessRows {
    private final List<AccessRow> rows = new ArrayList<>();

    private AccessRows() {}

    private void add(ApiKeys api, int version, Function<Names, ApiMessage> request, Permission... rights) {
        rows.add(new AccessRow(api.id, version, request, List.of(rights)));
    }

    private void add(short api, Function<Names, ApiMessage> request, Permission... rights) {
        rows.add(new AccessRow(api, 0, request, List.of(rights)));
    }

    static List<AccessRow> all() {
        AccessRows table = new AccessRows();
        table.records();
        table.groups();
        table.shareGroups();
        table.transactions();
        table.administration();
        table.ofBraid();
        table.deletions();
        return table.rows;
    }

    private void records() {
        add(ApiKeys.PRODUCE, 12, names -> produce(names, null), topic(WRITE));
        add(ApiKeys.PRODUCE, 12, names -> produce(names, names.transactionalId()), topic(WRITE), transaction(WRITE));
        add(
                ApiKeys.FETCH,
                12,
                names -> new FetchRequestData()
                        .setMaxBytes(1 << 20)
                        .setTopics(List.of(new FetchRequestData.FetchTopic()
                                .setTopic(names.topic())
                                .setPartitions(
                                        List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20))))),
                topic(READ));
        RangeSet first = RangeSet.range(0, 1);
        add(
                ScanApis.SCAN_FETCH,
                names -> new ScanFetchRequest(
                        0,
                        0,
                        1,
                        false,
                        List.of(new ScanFetchRequest.Selection(
                                names.topicId(), first, 0, List.of(ShardPosition.start(0))))),
                topic(READ));
        add(
                ScanApis.LOCATE_OFFSETS,
                names -> new LocateOffsetsRequest(names.topicId(), first, List.of(0), List.of(), true, false),
                topic(READ));
        add(
                ScanApis.SCAN_FETCH,
                names -> new ScanFetchRequest(
                        0,
                        0,
                        1,
                        false,
                        List.of(new ScanFetchRequest.Selection(names.topicId(), first, 0, List.of(), ".*", 0))),
                allTopics(READ));
        add(
                ScanApis.LOCATE_OFFSETS,
                names -> new LocateOffsetsRequest(PatternSlots.id(".*"), first, List.of(0), List.of(), true, false)
                        .listing(new Matches(0, List.of(new NamedPartition("", names.topicId(), 0)))),
                topic(READ));
        add(KeyApis.APPEND_KEYS, names -> appendKeys(names.topic(), true), topic(WRITE));
        add(KeyApis.APPEND_KEYS, names -> appendKeys(names.topic(), false), topic(READ));
        add(KeyApis.READ_KEYS, names -> readKeys(names.topic(), List.of(new byte[0])), topic(READ));
        add(KeyApis.READ_KEYS, names -> readKeys(names.topic(), List.of()), topic(DESCRIBE));
        add(
                ScanApis.LIST_MATCHES,
                names -> new ListMatchesRequest(".*", first, PartitionCursor.START, 1),
                allTopics(READ));
        add(
                ApiKeys.LIST_OFFSETS,
                7,
                names -> new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(names.topic())
                                .setPartitions(
                                        List.of(new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1))))),
                topic(DESCRIBE));
        add(
                ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                4,
                names -> {
                    var topics = new OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection();
                    topics.add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                            .setTopic(names.topic())
                            .setPartitions(List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition())));
                    return new OffsetForLeaderEpochRequestData()
                            .setReplicaId(-1)
                            .setTopics(topics);
                },
                topic(DESCRIBE));
        add(
                ApiKeys.METADATA,
                12,
                names -> new MetadataRequestData()
                        .setAllowAutoTopicCreation(true)
                        .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(names.topic()))),
                topic(DESCRIBE));
        add(
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                0,
                names -> new DescribeTopicPartitionsRequestData()
                        .setTopics(
                                List.of(new DescribeTopicPartitionsRequestData.TopicRequest().setName(names.topic()))),
                topic(DESCRIBE));
        add(
                ApiKeys.DESCRIBE_PRODUCERS,
                0,
                names -> {
                    var topics = new DescribeProducersRequestData.TopicRequestCollection();
                    topics.add(new DescribeProducersRequestData.TopicRequest()
                            .setName(names.topic())
                            .setPartitionIndexes(List.of(0)));
                    return new DescribeProducersRequestData().setTopics(topics);
                },
                topic(READ));
    }

    private static ProduceRequestData produce(Names names, String transactionalId) {
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        ProduceRequestData.TopicProduceDataCollection topics = new ProduceRequestData.TopicProduceDataCollection();
        topics.add(new ProduceRequestData.TopicProduceData()
                .setName(names.topic())
                .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return new ProduceRequestData()
                .setAcks((short) 1)
                .setTimeoutMs(10_000)
                .setTransactionalId(transactionalId)
                .setTopicData(topics);
    }

    private void groups() {
        add(
                ApiKeys.FIND_COORDINATOR,
                4,
                names -> new FindCoordinatorRequestData()
                        .setKeyType((byte) 0)
                        .setCoordinatorKeys(List.of(names.group())),
                group(DESCRIBE));
        add(
                ApiKeys.JOIN_GROUP,
                9,
                names -> new JoinGroupRequestData()
                        .setGroupId(names.group())
                        .setSessionTimeoutMs(10_000)
                        .setRebalanceTimeoutMs(10_000)
                        .setProtocolType("consumer"),
                group(READ));
        add(
                ApiKeys.SYNC_GROUP,
                5,
                names -> new SyncGroupRequestData()
                        .setGroupId(names.group())
                        .setMemberId("m")
                        .setProtocolType("consumer")
                        .setProtocolName("range"),
                group(READ));
        add(
                ApiKeys.HEARTBEAT,
                4,
                names -> new HeartbeatRequestData().setGroupId(names.group()).setMemberId("m"),
                group(READ));
        add(
                ApiKeys.LEAVE_GROUP,
                5,
                names -> new LeaveGroupRequestData()
                        .setGroupId(names.group())
                        .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setMemberId("m"))),
                group(READ));
        add(
                ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                0,
                names -> new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(names.group())
                        .setMemberId("m")
                        .setMemberEpoch(7)
                        .setSubscribedTopicNames(List.of(names.topic())),
                group(READ),
                topic(DESCRIBE));
        add(
                ApiKeys.OFFSET_COMMIT,
                8,
                names -> new OffsetCommitRequestData()
                        .setGroupId(names.group())
                        .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                .setName(names.topic())
                                .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                        .setCommittedOffset(1))))),
                group(READ),
                topic(READ));
        add(
                ApiKeys.OFFSET_FETCH,
                8,
                names -> new OffsetFetchRequestData()
                        .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                                .setGroupId(names.group())
                                .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopics()
                                        .setName(names.topic())
                                        .setPartitionIndexes(List.of(0)))))),
                group(DESCRIBE),
                topic(DESCRIBE));
        add(
                ApiKeys.DESCRIBE_GROUPS,
                5,
                names -> new DescribeGroupsRequestData().setGroups(List.of(names.group())),
                group(DESCRIBE));
        add(
                ApiKeys.CONSUMER_GROUP_DESCRIBE,
                1,
                names -> new ConsumerGroupDescribeRequestData().setGroupIds(List.of(names.group())),
                group(DESCRIBE));
        add(
                ApiKeys.STREAMS_GROUP_DESCRIBE,
                0,
                names -> new StreamsGroupDescribeRequestData().setGroupIds(List.of(names.group())),
                group(DESCRIBE));
        // Once the group has a topology, describing it also requires permissions on its topics.
        add(
                ApiKeys.STREAMS_GROUP_HEARTBEAT,
                0,
                names -> StreamsRequests.join(
                                "m", StreamsRequests.topology(StreamsRequests.reading("0", names.topic())))
                        .setGroupId(names.group()),
                group(READ),
                topic(DESCRIBE));
        add(
                ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                0,
                names -> new StreamsGroupTopologyDescriptionUpdateRequestData().setGroupId(names.group()),
                group(READ));
        add(ApiKeys.LIST_GROUPS, 5, names -> new ListGroupsRequestData());
    }

    private void shareGroups() {
        add(
                ApiKeys.SHARE_GROUP_HEARTBEAT,
                1,
                names -> new ShareGroupHeartbeatRequestData()
                        .setGroupId(names.group())
                        .setMemberId("m")
                        .setSubscribedTopicNames(List.of(names.topic())),
                group(READ),
                topic(DESCRIBE));
        add(
                ApiKeys.SHARE_FETCH,
                2,
                names -> RawShareMember.fetchOf(names.group(), names.topicId(), 1),
                group(READ),
                topic(READ));
        add(
                ApiKeys.SHARE_ACKNOWLEDGE,
                2,
                names -> RawShareMember.acknowledgementOf(
                        names.group(), names.topicId(), new RawShareMember.Acquired(0, 0, 1), RawShareMember.ACCEPT),
                group(READ),
                topic(READ));
        add(
                ApiKeys.SHARE_GROUP_DESCRIBE,
                1,
                names -> new ShareGroupDescribeRequestData().setGroupIds(List.of(names.group())),
                group(DESCRIBE));
        add(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                1,
                names -> new DescribeShareGroupOffsetsRequestData()
                        .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                                .setGroupId(names.group())
                                .setTopics(List.of(new DescribeShareGroupOffsetsRequestTopic()
                                        .setTopicName(names.topic())
                                        .setPartitions(List.of(0)))))),
                group(DESCRIBE),
                topic(DESCRIBE));
        // Their topics are checked only for an empty share group; see ShareGroupAdminTest.
        add(
                ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                0,
                names -> new AlterShareGroupOffsetsRequestData().setGroupId(names.group()),
                group(READ));
        add(
                ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                0,
                names -> new DeleteShareGroupOffsetsRequestData().setGroupId(names.group()),
                group(DELETE));
    }

    private void transactions() {
        add(
                ApiKeys.FIND_COORDINATOR,
                4,
                names -> new FindCoordinatorRequestData()
                        .setKeyType((byte) 1)
                        .setCoordinatorKeys(List.of(names.transactionalId())),
                transaction(DESCRIBE));
        add(
                ApiKeys.INIT_PRODUCER_ID,
                4,
                names -> new InitProducerIdRequestData()
                        .setTransactionalId(names.transactionalId())
                        .setTransactionTimeoutMs(10_000),
                transaction(WRITE));
        add(
                ApiKeys.INIT_PRODUCER_ID,
                4,
                names -> new InitProducerIdRequestData().setTransactionalId(null),
                cluster(IDEMPOTENT_WRITE));
        add(
                ApiKeys.INIT_PRODUCER_ID,
                4,
                names -> new InitProducerIdRequestData().setTransactionalId(null),
                topic(WRITE));
        add(
                ApiKeys.ADD_PARTITIONS_TO_TXN,
                3,
                names -> {
                    var topics = new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection();
                    topics.add(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                            .setName(names.topic())
                            .setPartitions(List.of(0)));
                    return new AddPartitionsToTxnRequestData()
                            .setV3AndBelowTransactionalId(names.transactionalId())
                            .setV3AndBelowTopics(topics);
                },
                transaction(WRITE),
                topic(WRITE));
        add(
                ApiKeys.ADD_OFFSETS_TO_TXN,
                4,
                names -> new AddOffsetsToTxnRequestData()
                        .setTransactionalId(names.transactionalId())
                        .setGroupId(names.group()),
                transaction(WRITE),
                group(READ));
        add(
                ApiKeys.TXN_OFFSET_COMMIT,
                4,
                names -> new TxnOffsetCommitRequestData()
                        .setTransactionalId(names.transactionalId())
                        .setGroupId(names.group())
                        .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                                .setName(names.topic())
                                .setPartitions(
                                        List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition())))),
                transaction(WRITE),
                group(READ),
                topic(READ));
        add(
                ApiKeys.END_TXN,
                4,
                names -> new EndTxnRequestData().setTransactionalId(names.transactionalId()),
                transaction(WRITE));
        add(
                ApiKeys.WRITE_TXN_MARKERS,
                1,
                names -> new WriteTxnMarkersRequestData()
                        .setMarkers(List.of(new WriteTxnMarkersRequestData.WritableTxnMarker()
                                .setProducerId(1)
                                .setTopics(List.of(new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                                        .setName(names.topic())
                                        .setPartitionIndexes(List.of(9)))))),
                cluster(CLUSTER_ACTION));
        add(
                ApiKeys.DESCRIBE_TRANSACTIONS,
                0,
                names -> new DescribeTransactionsRequestData().setTransactionalIds(List.of(names.transactionalId())),
                transaction(DESCRIBE));
        add(ApiKeys.LIST_TRANSACTIONS, 1, names -> new ListTransactionsRequestData());
    }

    private void administration() {
        add(ApiKeys.DESCRIBE_CLUSTER, 1, names -> new DescribeClusterRequestData());
        add(
                ApiKeys.DESCRIBE_QUORUM,
                1,
                names -> new DescribeQuorumRequestData()
                        .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                                .setTopicName("__cluster_metadata")
                                .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData())))),
                cluster(DESCRIBE));
        add(
                ApiKeys.ALTER_REPLICA_LOG_DIRS,
                2,
                names -> {
                    AlterReplicaLogDir directory = new AlterReplicaLogDir().setPath("/missing");
                    directory
                            .topics()
                            .add(new AlterReplicaLogDirTopic()
                                    .setName(names.topic())
                                    .setPartitions(List.of(0)));
                    AlterReplicaLogDirsRequestData request = new AlterReplicaLogDirsRequestData();
                    request.dirs().add(directory);
                    return request;
                },
                cluster(ALTER));
        add(ApiKeys.DESCRIBE_LOG_DIRS, 4, names -> new DescribeLogDirsRequestData().setTopics(null), cluster(DESCRIBE));
        add(
                ApiKeys.CREATE_TOPICS,
                7,
                names -> {
                    var topics = new CreateTopicsRequestData.CreatableTopicCollection();
                    topics.add(new CreateTopicsRequestData.CreatableTopic()
                            .setName(names.topic())
                            .setNumPartitions(1)
                            .setReplicationFactor((short) -1));
                    return new CreateTopicsRequestData().setTimeoutMs(10_000).setTopics(topics);
                },
                topic(CREATE));
        add(
                ApiKeys.CREATE_PARTITIONS,
                3,
                names -> {
                    var topics = new CreatePartitionsRequestData.CreatePartitionsTopicCollection();
                    topics.add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                            .setName(names.topic())
                            .setCount(3)
                            .setAssignments(null));
                    return new CreatePartitionsRequestData()
                            .setTimeoutMs(10_000)
                            .setTopics(topics);
                },
                topic(ALTER));
        add(
                ApiKeys.DESCRIBE_CONFIGS,
                4,
                names -> describe(ConfigResource.Type.TOPIC, names.topic()),
                topic(DESCRIBE_CONFIGS));
        add(
                ApiKeys.DESCRIBE_CONFIGS,
                4,
                names -> describe(ConfigResource.Type.GROUP, names.group()),
                group(DESCRIBE_CONFIGS));
        add(ApiKeys.DESCRIBE_CONFIGS, 4, names -> describe(ConfigResource.Type.BROKER, "1"), cluster(DESCRIBE_CONFIGS));
        add(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                1,
                names -> {
                    var configs = new IncrementalAlterConfigsRequestData.AlterableConfigCollection();
                    configs.add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                            .setName("retention.ms")
                            .setValue("7000000"));
                    var resources = new IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection();
                    resources.add(new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                            .setResourceType(ConfigResource.Type.TOPIC.id())
                            .setResourceName(names.topic())
                            .setConfigs(configs));
                    return new IncrementalAlterConfigsRequestData().setResources(resources);
                },
                topic(ALTER_CONFIGS));
        add(
                ApiKeys.ALTER_CONFIGS,
                2,
                names -> {
                    var resources = new AlterConfigsRequestData.AlterConfigsResourceCollection();
                    resources.add(new AlterConfigsRequestData.AlterConfigsResource()
                            .setResourceType(ConfigResource.Type.TOPIC.id())
                            .setResourceName(names.topic()));
                    return new AlterConfigsRequestData().setResources(resources);
                },
                topic(ALTER_CONFIGS));
        add(ApiKeys.LIST_CONFIG_RESOURCES, 1, names -> new ListConfigResourcesRequestData(), cluster(DESCRIBE_CONFIGS));
        add(
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                0,
                names -> new AlterPartitionReassignmentsRequestData()
                        .setTopics(List.of(new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                                .setName(names.topic())
                                .setPartitions(
                                        List.of(new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                                                .setReplicas(List.of(1)))))),
                cluster(ALTER));
        add(
                ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                0,
                names -> new ListPartitionReassignmentsRequestData().setTopics(null),
                cluster(DESCRIBE));
        add(ApiKeys.ELECT_LEADERS, 2, names -> new ElectLeadersRequestData().setTopicPartitions(null), cluster(ALTER));
        // These need authentication rather than a permission; see DelegationTokensTest.
        add(ApiKeys.CREATE_DELEGATION_TOKEN, 2, names -> new CreateDelegationTokenRequestData());
        add(ApiKeys.RENEW_DELEGATION_TOKEN, 2, names -> new RenewDelegationTokenRequestData());
        add(ApiKeys.EXPIRE_DELEGATION_TOKEN, 2, names -> new ExpireDelegationTokenRequestData());
        add(ApiKeys.DESCRIBE_DELEGATION_TOKEN, 2, names -> new DescribeDelegationTokenRequestData());
        add(ApiKeys.ADD_RAFT_VOTER, 0, names -> new AddRaftVoterRequestData().setClusterId(null), cluster(ALTER));
        add(ApiKeys.REMOVE_RAFT_VOTER, 0, names -> new RemoveRaftVoterRequestData().setClusterId(null), cluster(ALTER));
        add(ApiKeys.UPDATE_FEATURES, 1, names -> new UpdateFeaturesRequestData(), cluster(ALTER));
        add(
                ApiKeys.UNREGISTER_CONTROLLER,
                0,
                names -> new UnregisterControllerRequestData().setControllerId(77),
                cluster(ALTER));
        add(ApiKeys.UNREGISTER_BROKER, 0, names -> new UnregisterBrokerRequestData().setBrokerId(77), cluster(ALTER));
        add(
                ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                0,
                names -> new DescribeUserScramCredentialsRequestData(),
                cluster(DESCRIBE));
        add(
                ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                0,
                names -> new AlterUserScramCredentialsRequestData()
                        .setDeletions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                .setName("nobody")
                                .setMechanism((byte) 1))),
                cluster(ALTER));
        add(
                ApiKeys.DESCRIBE_ACLS,
                3,
                names -> new DescribeAclsRequestData()
                        .setResourceTypeFilter((byte) 1)
                        .setPatternTypeFilter((byte) 1)
                        .setOperation((byte) 1)
                        .setPermissionType((byte) 1),
                cluster(DESCRIBE));
        add(
                ApiKeys.CREATE_ACLS,
                3,
                names -> new CreateAclsRequestData()
                        .setCreations(List.of(new CreateAclsRequestData.AclCreation()
                                .setResourceType((byte) 2)
                                .setResourceName(names.topic())
                                .setResourcePatternType((byte) 3)
                                .setPrincipal("User:nobody")
                                .setHost("*")
                                .setOperation((byte) 3)
                                .setPermissionType((byte) 3))),
                cluster(ALTER));
        add(
                ApiKeys.DELETE_ACLS,
                3,
                names -> new DeleteAclsRequestData()
                        .setFilters(List.of(new DeleteAclsRequestData.DeleteAclsFilter()
                                .setResourceTypeFilter((byte) 2)
                                .setPatternTypeFilter((byte) 1)
                                .setPrincipalFilter("User:nobody")
                                .setOperation((byte) 1)
                                .setPermissionType((byte) 1))),
                cluster(ALTER));
        add(
                ApiKeys.DESCRIBE_CLIENT_QUOTAS,
                1,
                names -> new DescribeClientQuotasRequestData(),
                cluster(DESCRIBE_CONFIGS));
        add(
                ApiKeys.ALTER_CLIENT_QUOTAS,
                1,
                names -> new AlterClientQuotasRequestData()
                        .setEntries(List.of(new AlterClientQuotasRequestData.EntryData()
                                .setEntity(List.of(new AlterClientQuotasRequestData.EntityData()
                                        .setEntityType("user")
                                        .setEntityName("nobody")))
                                .setOps(List.of(new AlterClientQuotasRequestData.OpData()
                                        .setKey("producer_byte_rate")
                                        .setValue(1e9))))),
                cluster(ALTER_CONFIGS));
    }

    private static DescribeConfigsRequestData describe(ConfigResource.Type type, String name) {
        return new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(type.id())
                        .setResourceName(name)
                        .setConfigurationKeys(null)));
    }

    private void ofBraid() {
        add(OperatorApis.DESCRIBE_SHARDS, names -> new DescribeShardsRequest(""), cluster(DESCRIBE));
        add(OperatorApis.SHARD_STATS, names -> new ShardStatsRequest(), cluster(DESCRIBE));
        add(OperatorApis.DESCRIBE_HEALTH, names -> new DescribeHealthRequest(), cluster(DESCRIBE));
        add(OperatorApis.DESCRIBE_MIRRORS, names -> new DescribeMirrorsRequest(), cluster(DESCRIBE));
        add(OperatorApis.LIST_QUEUES, names -> new ListQueuesRequest("", "", 1));
        add(
                OperatorApis.DESCRIBE_QUEUES,
                names -> new DescribeQueuesRequest(names.group(), names.topic(), 1),
                group(DESCRIBE),
                topic(DESCRIBE));
        add(
                OperatorApis.REDRIVE_QUEUES,
                names -> new RedriveQueuesRequest(names.group(), names.topic()),
                group(READ),
                topic(READ));
        add(
                OperatorApis.MIRROR_TOPICS,
                names -> new MirrorTopicsRequest("none", TopicScope.ALL, ""),
                cluster(DESCRIBE));
        add(OperatorApis.CREATE_BACKUP, names -> new BackupRequest(OperatorApis.CREATE_BACKUP, ""), cluster(ALTER));
        add(OperatorApis.LIST_BACKUPS, names -> new BackupRequest(OperatorApis.LIST_BACKUPS, ""), cluster(DESCRIBE));
        add(OperatorApis.VERIFY_BACKUP, names -> new BackupRequest(OperatorApis.VERIFY_BACKUP, ""), cluster(ALTER));
        add(OperatorApis.HOLD_BACKUP, names -> new BackupRequest("", "audit", 1), cluster(ALTER));
        add(OperatorApis.ALTER_MIRROR, names -> AlterMirrorRequest.pause("none"), cluster(ALTER));
        add(OperatorApis.DESCRIBE_BALANCER, names -> new DescribeBalancerRequest(), cluster(DESCRIBE));
        add(OperatorApis.DESCRIBE_MOVES, names -> new DescribeMovesRequest(""), cluster(DESCRIBE));
        add(
                OperatorApis.START_RESTORE,
                names -> new StartRestoreRequest(
                        new RestoreSpec(
                                TopicScope.topic(names.topic()),
                                names.topic(),
                                List.of(),
                                false,
                                RestoreSpec.OnConflict.REPLACE),
                        "",
                        false),
                cluster(ALTER),
                topic(READ),
                topic(WRITE),
                topic(CREATE),
                topic(DELETE));
        add(OperatorApis.END_RESTORE, names -> new EndRestoreRequest("none", true), cluster(ALTER));
        add(OperatorApis.LIST_RESTORES, names -> new ListRestoresRequest(), cluster(DESCRIBE));
        add(
                OperatorApis.ERASE,
                names -> new EraseRequest(1, names.topic(), false, List.of(), 1, true),
                topic(DELETE),
                cluster(ALTER));
        add(OperatorApis.LIST_ERASURES, names -> new ListErasuresRequest());
        add(OperatorApis.ALTER_ERASURES, names -> new AlterErasuresRequest(), cluster(ALTER));
        add(OperatorApis.RESTART_CHECK, names -> new RestartCheckRequest(1), cluster(DESCRIBE));
        add(
                OperatorApis.DESCRIBE_STORAGE,
                names -> new StorageRequest(OperatorApis.DESCRIBE_STORAGE),
                cluster(DESCRIBE));
        add(OperatorApis.UPLOAD_SHARDS, names -> new StorageRequest(OperatorApis.UPLOAD_SHARDS), cluster(ALTER));
        add(
                OperatorApis.SUBMIT_COMMAND,
                names -> new SubmitCommandRequest(ProposalCodec.encode(
                        new Proposal(new RequestId(new Uuid(1, 2), 0, 0), new Command.UnregisterBroker(77)))),
                cluster(ALTER));
        add(
                WatchApi.KEY,
                names -> new MetadataWatchRequest(
                        MetadataWatchRequest.FROM_NOTHING, 0, List.of(), List.of(names.topic())),
                topic(DESCRIBE));
        add(
                PageApis.TRANSACTIONS,
                names -> new ListPageRequest(PageApis.TRANSACTIONS, "", new ListTransactionsRequestData()));
        add(
                PageApis.ACLS,
                names -> new ListPageRequest(
                        PageApis.ACLS,
                        "",
                        new DescribeAclsRequestData()
                                .setResourceTypeFilter((byte) 1)
                                .setPatternTypeFilter((byte) 1)
                                .setOperation((byte) 1)
                                .setPermissionType((byte) 1)),
                cluster(DESCRIBE));
        add(
                PageApis.QUOTAS,
                names -> new ListPageRequest(PageApis.QUOTAS, "", new DescribeClientQuotasRequestData()),
                cluster(DESCRIBE_CONFIGS));
        add(
                WatchApi.DIRECT_KEY,
                names -> new MetadataWatchRequest(MetadataWatchRequest.FROM_NOTHING, 0, List.of(), List.of()));
        add(
                ScanApis.RESUME_POINTS,
                names -> new ResumePointsRequest(
                        names.group(), "m", 1, names.topicId(), RangeSet.range(0, 1), false, List.of()),
                group(READ),
                topic(READ));
        add(PageApis.SCHEMA_REGISTRY, names -> new SchemaRegistryRequest("GET", "/subjects", new byte[0]));
        add(PageApis.GROUPS, names -> new GroupsPageRequest("", "", List.of(), List.of()));
        add(PageApis.GROUP_MEMBERS, names -> new GroupMembersRequest(names.group(), 0), group(DESCRIBE));
        add(
                PageApis.GROUP_PARTITIONS,
                names -> new GroupPartitionsRequest(names.group(), PartitionCursor.START, false),
                group(DESCRIBE));
        add(
                PageApis.TOPIC_SUMS,
                names -> new TopicSumsRequest("", "", true, PartitionCursor.START, PartitionCursor.START));
        add(PageApis.DELETE_TOPICS, names -> new DeletePrefixRequest(names.topic(), "", 0));
        for (short key : List.of(FeedApis.PARTITION_CHANGES, FeedApis.OFFSET_CHANGES)) {
            add(key, names -> new ChangesRequest(key), cluster(DESCRIBE), allTopics(DESCRIBE));
        }
        add(FeedApis.SHARD_PARTITIONS, names -> new ShardPartitionsRequest(), cluster(DESCRIBE), allTopics(DESCRIBE));
        add(FeedApis.TOPIC_CHANGES, names -> new TopicChangesRequest(), cluster(DESCRIBE), allTopics(DESCRIBE_CONFIGS));
        add(FeedApis.SCHEMAS, names -> new SchemasRequest(), cluster(DESCRIBE), allTopics(DESCRIBE));
        add(FeedApis.SYNC_ERASURES, names -> new SyncErasuresRequest(), cluster(DESCRIBE), allTopics(READ));
        add(FeedApis.RULES, names -> new RulesRequest(), cluster(DESCRIBE), allTopics(DESCRIBE_CONFIGS));
    }

    private void deletions() {
        add(
                ApiKeys.DELETE_RECORDS,
                2,
                names -> new DeleteRecordsRequestData()
                        .setTimeoutMs(10_000)
                        .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                .setName(names.topic())
                                .setPartitions(
                                        List.of(new DeleteRecordsRequestData.DeleteRecordsPartition().setOffset(1))))),
                topic(DELETE));
        add(
                ApiKeys.OFFSET_DELETE,
                0,
                names -> {
                    var topics = new OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection();
                    topics.add(new OffsetDeleteRequestData.OffsetDeleteRequestTopic()
                            .setName(names.topic())
                            .setPartitions(List.of(new OffsetDeleteRequestData.OffsetDeleteRequestPartition())));
                    return new OffsetDeleteRequestData()
                            .setGroupId(names.group())
                            .setTopics(topics);
                },
                group(DELETE),
                topic(READ));
        add(
                ApiKeys.DELETE_GROUPS,
                2,
                names -> new DeleteGroupsRequestData().setGroupsNames(List.of(names.group())),
                group(DELETE));
        add(
                ApiKeys.DELETE_TOPICS,
                6,
                names -> new DeleteTopicsRequestData()
                        .setTimeoutMs(10_000)
                        .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName(names.topic()))),
                topic(DELETE));
    }

    private static AppendKeysRequest appendKeys(String topic, boolean writes) {
        var record = new AppendKeysRequest.Entry(Optional.of(new byte[1]), List.of(), -1);
        return new AppendKeysRequest(
                "id",
                List.of(new AppendKeysRequest.Change(
                        topic,
                        new byte[1],
                        Optional.empty(),
                        writes ? Optional.empty() : Optional.of(false),
                        writes ? List.of(record) : List.of())));
    }

    private static ReadKeysRequest readKeys(String topic, List<byte[]> keys) {
        return new ReadKeysRequest(
                KeyApis.ANY_BROKER, topic, keys, -1, false, -1, Uuid.ZERO_UUID, Map.of(), Map.of(), 1, 1);
    }
}
