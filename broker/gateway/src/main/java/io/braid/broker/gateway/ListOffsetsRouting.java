package io.braid.broker.gateway;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/** Splits ListOffsets by partition leader. */
final class ListOffsetsRouting
        extends SplitRouting<
                ListOffsetsRequestData, ListOffsetsPartition, ListOffsetsResponseData, ListOffsetsPartitionResponse> {

    ListOffsetsRouting() {
        super(RouteKind.LEADER);
    }

    @Override
    List<RoutedItem<ListOffsetsPartition>> requestItems(ListOffsetsRequestData request) {
        List<RoutedItem<ListOffsetsPartition>> rows = new ArrayList<>();
        request.topics().forEach(topic -> topic.partitions()
                .forEach(p -> rows.add(RoutedItem.of(topic.name(), p.partitionIndex(), p))));
        return rows;
    }

    @Override
    boolean rewrites() {
        return true;
    }

    @Override
    ListOffsetsRequestData request(
            ClusterMap map, ListOffsetsRequestData original, List<RoutedItem<ListOffsetsPartition>> rows) {
        Map<String, ListOffsetsTopic> topics = new LinkedHashMap<>();
        for (RoutedItem<ListOffsetsPartition> row : rows) {
            int known = row.data().currentLeaderEpoch();
            topics.computeIfAbsent(row.name(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(row.data()
                            .setCurrentLeaderEpoch(map.epoch(row.name(), row.topicId(), row.partition(), known)));
        }
        return new ListOffsetsRequestData()
                .setReplicaId(original.replicaId())
                .setIsolationLevel(original.isolationLevel())
                .setTimeoutMs(original.timeoutMs())
                .setTopics(new ArrayList<>(topics.values()));
    }

    @Override
    List<RoutedItem<ListOffsetsPartitionResponse>> responseItems(ListOffsetsResponseData response) {
        List<RoutedItem<ListOffsetsPartitionResponse>> rows = new ArrayList<>();
        response.topics().forEach(topic -> topic.partitions()
                .forEach(p -> rows.add(RoutedItem.of(topic.name(), p.partitionIndex(), p))));
        return rows;
    }

    @Override
    Errors error(ListOffsetsPartitionResponse responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    ListOffsetsResponseData response(int throttleMs, List<RoutedItem<ListOffsetsPartitionResponse>> rows) {
        Map<String, ListOffsetsTopicResponse> topics = new LinkedHashMap<>();
        for (RoutedItem<ListOffsetsPartitionResponse> row : rows) {
            topics.computeIfAbsent(row.name(), name -> new ListOffsetsTopicResponse().setName(name))
                    .partitions()
                    .add(row.data());
        }
        return new ListOffsetsResponseData().setThrottleTimeMs(throttleMs).setTopics(new ArrayList<>(topics.values()));
    }

    @Override
    int throttleMs(ListOffsetsResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    ListOffsetsPartitionResponse failed(RoutedItem<ListOffsetsPartition> requested, Errors error) {
        return new ListOffsetsPartitionResponse()
                .setPartitionIndex(requested.partition())
                .setErrorCode(error.code())
                .setOffset(-1)
                .setTimestamp(-1);
    }
}
