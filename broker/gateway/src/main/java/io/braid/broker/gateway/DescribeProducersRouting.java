package io.braid.broker.gateway;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;

/** Splits DescribeProducers by partition leader. */
final class DescribeProducersRouting
        extends SplitRouting<DescribeProducersRequestData, Integer, DescribeProducersResponseData, PartitionResponse> {

    DescribeProducersRouting() {
        super(RouteKind.LEADER);
    }

    @Override
    List<RoutedItem<Integer>> requestItems(DescribeProducersRequestData request) {
        List<RoutedItem<Integer>> rows = new ArrayList<>();
        request.topics()
                .forEach(topic -> topic.partitionIndexes().forEach(p -> rows.add(RoutedItem.of(topic.name(), p, p))));
        return rows;
    }

    @Override
    DescribeProducersRequestData request(
            ClusterMap map, DescribeProducersRequestData original, List<RoutedItem<Integer>> rows) {
        DescribeProducersRequestData request = new DescribeProducersRequestData();
        for (RoutedItem<Integer> row : rows) {
            TopicRequest topic = request.topics().find(row.name());
            if (topic == null) {
                topic = new TopicRequest().setName(row.name());
                request.topics().add(topic);
            }
            topic.partitionIndexes().add(row.data());
        }
        return request;
    }

    @Override
    List<RoutedItem<PartitionResponse>> responseItems(DescribeProducersResponseData response) {
        List<RoutedItem<PartitionResponse>> rows = new ArrayList<>();
        response.topics().forEach(topic -> topic.partitions()
                .forEach(p -> rows.add(RoutedItem.of(topic.name(), p.partitionIndex(), p))));
        return rows;
    }

    @Override
    Errors error(PartitionResponse responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    DescribeProducersResponseData response(int throttleMs, List<RoutedItem<PartitionResponse>> rows) {
        Map<String, TopicResponse> topics = new LinkedHashMap<>();
        rows.forEach(row -> topics.computeIfAbsent(row.name(), name -> new TopicResponse().setName(name))
                .partitions()
                .add(row.data()));
        return new DescribeProducersResponseData()
                .setThrottleTimeMs(throttleMs)
                .setTopics(new ArrayList<>(topics.values()));
    }

    @Override
    int throttleMs(DescribeProducersResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    PartitionResponse failed(RoutedItem<Integer> requested, Errors error) {
        return new PartitionResponse().setPartitionIndex(requested.partition()).setErrorCode(error.code());
    }
}
