package io.braid.broker.gateway;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** Splits OffsetForLeaderEpoch by partition leader. */
final class LeaderEpochRouting
        extends SplitRouting<
                OffsetForLeaderEpochRequestData,
                OffsetForLeaderPartition,
                OffsetForLeaderEpochResponseData,
                EpochEndOffset> {

    LeaderEpochRouting() {
        super(RouteKind.LEADER);
    }

    @Override
    List<RoutedItem<OffsetForLeaderPartition>> requestItems(OffsetForLeaderEpochRequestData request) {
        List<RoutedItem<OffsetForLeaderPartition>> rows = new ArrayList<>();
        request.topics().forEach(topic -> topic.partitions()
                .forEach(p -> rows.add(RoutedItem.of(topic.topic(), p.partition(), p))));
        return rows;
    }

    @Override
    boolean rewrites() {
        return true;
    }

    @Override
    OffsetForLeaderEpochRequestData request(
            ClusterMap map, OffsetForLeaderEpochRequestData original, List<RoutedItem<OffsetForLeaderPartition>> rows) {
        OffsetForLeaderEpochRequestData request =
                new OffsetForLeaderEpochRequestData().setReplicaId(original.replicaId());
        for (RoutedItem<OffsetForLeaderPartition> row : rows) {
            OffsetForLeaderTopic topic = request.topics().find(row.name());
            if (topic == null) {
                topic = new OffsetForLeaderTopic().setTopic(row.name());
                request.topics().add(topic);
            }
            int known = row.data().currentLeaderEpoch();
            topic.partitions()
                    .add(row.data()
                            .setCurrentLeaderEpoch(map.epoch(row.name(), row.topicId(), row.partition(), known)));
        }
        return request;
    }

    @Override
    List<RoutedItem<EpochEndOffset>> responseItems(OffsetForLeaderEpochResponseData response) {
        List<RoutedItem<EpochEndOffset>> rows = new ArrayList<>();
        response.topics().forEach(topic -> topic.partitions()
                .forEach(p -> rows.add(RoutedItem.of(topic.topic(), p.partition(), p))));
        return rows;
    }

    @Override
    Errors error(EpochEndOffset responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    OffsetForLeaderEpochResponseData response(int throttleMs, List<RoutedItem<EpochEndOffset>> rows) {
        OffsetForLeaderEpochResponseData response =
                new OffsetForLeaderEpochResponseData().setThrottleTimeMs(throttleMs);
        for (RoutedItem<EpochEndOffset> row : rows) {
            OffsetForLeaderTopicResult topic = response.topics().find(row.name());
            if (topic == null) {
                topic = new OffsetForLeaderTopicResult().setTopic(row.name());
                response.topics().add(topic);
            }
            topic.partitions().add(row.data());
        }
        return response;
    }

    @Override
    int throttleMs(OffsetForLeaderEpochResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    EpochEndOffset failed(RoutedItem<OffsetForLeaderPartition> requested, Errors error) {
        return new EpochEndOffset().setPartition(requested.partition()).setErrorCode(error.code());
    }
}
