package io.braid.broker.gateway;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** Splits DeleteRecords by partition leader. */
final class DeleteRecordsRouting
        extends SplitRouting<
                DeleteRecordsRequestData,
                DeleteRecordsPartition,
                DeleteRecordsResponseData,
                DeleteRecordsPartitionResult> {

    DeleteRecordsRouting() {
        super(RouteKind.LEADER);
    }

    @Override
    boolean writes() {
        return true;
    }

    @Override
    List<RoutedItem<DeleteRecordsPartition>> requestItems(DeleteRecordsRequestData request) {
        List<RoutedItem<DeleteRecordsPartition>> rows = new ArrayList<>();
        request.topics().forEach(topic -> topic.partitions()
                .forEach(p -> rows.add(RoutedItem.of(topic.name(), p.partitionIndex(), p))));
        return rows;
    }

    @Override
    DeleteRecordsRequestData request(
            ClusterMap map, DeleteRecordsRequestData original, List<RoutedItem<DeleteRecordsPartition>> rows) {
        Map<String, DeleteRecordsTopic> topics = new LinkedHashMap<>();
        for (RoutedItem<DeleteRecordsPartition> row : rows) {
            topics.computeIfAbsent(row.name(), name -> new DeleteRecordsTopic().setName(name))
                    .partitions()
                    .add(row.data());
        }
        return new DeleteRecordsRequestData()
                .setTimeoutMs(original.timeoutMs())
                .setTopics(new ArrayList<>(topics.values()));
    }

    @Override
    List<RoutedItem<DeleteRecordsPartitionResult>> responseItems(DeleteRecordsResponseData response) {
        List<RoutedItem<DeleteRecordsPartitionResult>> rows = new ArrayList<>();
        response.topics().forEach(topic -> topic.partitions()
                .forEach(p -> rows.add(RoutedItem.of(topic.name(), p.partitionIndex(), p.duplicate()))));
        return rows;
    }

    @Override
    Errors error(DeleteRecordsPartitionResult responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    DeleteRecordsResponseData response(int throttleMs, List<RoutedItem<DeleteRecordsPartitionResult>> rows) {
        DeleteRecordsResponseData response = new DeleteRecordsResponseData().setThrottleTimeMs(throttleMs);
        for (RoutedItem<DeleteRecordsPartitionResult> row : rows) {
            DeleteRecordsTopicResult topic = response.topics().find(row.name());
            if (topic == null) {
                topic = new DeleteRecordsTopicResult().setName(row.name());
                response.topics().add(topic);
            }
            topic.partitions().add(row.data());
        }
        return response;
    }

    @Override
    int throttleMs(DeleteRecordsResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    DeleteRecordsPartitionResult failed(RoutedItem<DeleteRecordsPartition> requested, Errors error) {
        return new DeleteRecordsPartitionResult()
                .setPartitionIndex(requested.partition())
                .setLowWatermark(-1)
                .setErrorCode(error.code());
    }
}
