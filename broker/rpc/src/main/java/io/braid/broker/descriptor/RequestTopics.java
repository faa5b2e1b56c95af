package io.braid.broker.descriptor;

import io.braid.broker.operator.DescribeQueuesRequest;
import io.braid.broker.operator.RedriveQueuesRequest;
import io.braid.broker.peer.EmptyTopicsRequest;
import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.LedQueuesRequest;
import io.braid.broker.peer.RestoreWriteRequest;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.keys.AppendKeysRequest;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.scan.ResumePointsRequest;
import io.braid.protocol.scan.ScanFetchRequest;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Finds the topics in the requests of clients and brokers. A request needs no row if its handler runs on a thread that may block. */
public final class RequestTopics {
    private static final Map<Class<?>, BiConsumer<ApiMessage, NamedTopics.Visitor>> ROWS = Map.ofEntries(
            row(AddPartitionsToTxnRequestData.class, (r, to) -> each(r.v3AndBelowTopics(), one -> to.name(one.name()))),
            row(
                    AlterConfigsRequestData.class,
                    (r, to) -> each(r.resources(), one -> to.name(topicName(one.resourceType(), one.resourceName())))),
            row(AlterPartitionReassignmentsRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.name()))),
            row(AlterShareGroupOffsetsRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.topicName()))),
            row(ConsumerGroupHeartbeatRequestData.class, (r, to) -> each(r.subscribedTopicNames(), to::name)),
            row(CreatePartitionsRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.name()))),
            row(CreateTopicsRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.name()))),
            row(DeleteRecordsRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.name()))),
            row(DeleteShareGroupOffsetsRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.topicName()))),
            row(DeleteTopicsRequestData.class, RequestTopics::deleteTopics),
            row(
                    DescribeConfigsRequestData.class,
                    (r, to) -> each(r.resources(), one -> to.name(topicName(one.resourceType(), one.resourceName())))),
            row(DescribeProducersRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.name()))),
            row(
                    DescribeShareGroupOffsetsRequestData.class,
                    (r, to) -> each(r.groups(), part -> each(part.topics(), one -> to.name(one.topicName())))),
            row(DescribeTopicPartitionsRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.name()))),
            row(ElectLeadersRequestData.class, (r, to) -> each(r.topicPartitions(), one -> to.name(one.topic()))),
            row(FetchRequestData.class, (r, to) -> each(r.topics(), one -> to.either(one.topic(), one.topicId()))),
            row(
                    IncrementalAlterConfigsRequestData.class,
                    (r, to) -> each(r.resources(), one -> to.name(topicName(one.resourceType(), one.resourceName())))),
            row(ListOffsetsRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.name()))),
            row(ListPartitionReassignmentsRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.name()))),
            row(MetadataRequestData.class, (r, to) -> each(r.topics(), one -> to.either(one.name(), one.topicId()))),
            row(
                    OffsetCommitRequestData.class,
                    (r, to) -> each(r.topics(), one -> to.either(one.name(), one.topicId()))),
            row(OffsetDeleteRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.name()))),
            row(OffsetFetchRequestData.class, RequestTopics::offsetFetch),
            row(OffsetForLeaderEpochRequestData.class, (r, to) -> each(r.topics(), one -> to.name(one.topic()))),
            row(ProduceRequestData.class, (r, to) -> each(r.topicData(), one -> to.either(one.name(), one.topicId()))),
            row(ShareAcknowledgeRequestData.class, (r, to) -> each(r.topics(), one -> to.id(one.topicId()))),
            row(ShareFetchRequestData.class, (r, to) -> each(r.topics(), one -> to.id(one.topicId()))),
            row(ShareGroupHeartbeatRequestData.class, (r, to) -> each(r.subscribedTopicNames(), to::name)),
            row(StreamsGroupHeartbeatRequestData.class, RequestTopics::streamsHeartbeat),
            row(
                    TxnOffsetCommitRequestData.class,
                    (r, to) -> each(r.topics(), one -> to.either(one.name(), one.topicId()))),
            row(
                    WriteTxnMarkersRequestData.class,
                    (r, to) -> each(r.markers(), part -> each(part.topics(), one -> to.name(one.name())))),
            // Braid's requests from clients
            row(DescribeQueuesRequest.class, (r, to) -> to.name(r.topic())),
            row(GroupsPageRequest.class, (r, to) -> to.name(r.topic())),
            row(AppendKeysRequest.class, (r, to) -> each(r.changes(), one -> to.name(one.topic()))),
            row(ReadKeysRequest.class, (r, to) -> to.name(r.topic())),
            row(RedriveQueuesRequest.class, (r, to) -> to.name(r.topic())),
            row(ResumePointsRequest.class, (r, to) -> to.id(r.topicId())),
            row(ScanFetchRequest.class, (r, to) -> each(r.selections(), one -> to.id(one.topicId()))),
            // Requests from brokers. Moved and mirrored topics are always in memory.
            row(EmptyTopicsRequest.class, (r, to) -> each(r.parts(), one -> to.id(one.topicId()))),
            row(HighWatermarksRequest.class, (r, to) -> each(r.partitions(), one -> to.id(one.topicId()))),
            row(LedQueuesRequest.class, (r, to) -> each(r.shards(), shard -> ledQueues(shard, to))),
            row(RestoreWriteRequest.class, (r, to) -> each(r.chunks(), one -> to.id(one.topicId()))));

    private RequestTopics() {}

    public static NamedTopics of(ApiMessage request) {
        BiConsumer<ApiMessage, NamedTopics.Visitor> row = ROWS.get(request.getClass());
        return row == null ? NamedTopics.NONE : visitor -> row.accept(request, visitor);
    }

    private static void deleteTopics(DeleteTopicsRequestData request, NamedTopics.Visitor to) {
        each(request.topicNames(), to::name);
        each(request.topics(), one -> to.either(one.name(), one.topicId()));
    }

    private static void offsetFetch(OffsetFetchRequestData request, NamedTopics.Visitor to) {
        each(request.topics(), one -> to.name(one.name()));
        each(request.groups(), group -> each(group.topics(), one -> to.either(one.name(), one.topicId())));
    }

    private static void streamsHeartbeat(StreamsGroupHeartbeatRequestData request, NamedTopics.Visitor to) {
        if (request.topology() != null) {
            each(request.topology().subtopologies(), part -> {
                each(part.sourceTopics(), to::name);
                each(part.repartitionSourceTopics(), one -> to.name(one.name()));
                each(part.stateChangelogTopics(), one -> to.name(one.name()));
            });
        }
    }

    private static void ledQueues(LedQueuesRequest.Shard shard, NamedTopics.Visitor to) {
        each(shard.topics(), to::id);
        each(shard.starts(), one -> to.id(one.topicId()));
    }

    private static String topicName(byte resourceType, String name) {
        return resourceType == ConfigResourceType.TOPIC.id() ? name : "";
    }

    private static <T> void each(Iterable<T> nullable, Consumer<T> action) {
        if (nullable != null) {
            nullable.forEach(action);
        }
    }

    private static <Q extends ApiMessage> Map.Entry<Class<?>, BiConsumer<ApiMessage, NamedTopics.Visitor>> row(
            Class<Q> type, BiConsumer<Q, NamedTopics.Visitor> topics) {
        return Map.entry(type, (request, visitor) -> topics.accept(type.cast(request), visitor));
    }
}
