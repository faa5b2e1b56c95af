package io.braid.broker.gateway;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Splits WriteTxnMarkers, with which operators end a hanging transaction. An item is a partition and a producer; the
 * producer id is stored in the topic id field.
 */
final class WriteTxnMarkersRouting
        extends SplitRouting<
                WriteTxnMarkersRequestData,
                WritableTxnMarker,
                WriteTxnMarkersResponseData,
                WritableTxnMarkerPartitionResult> {

    WriteTxnMarkersRouting() {
        super(RouteKind.LEADER);
    }

    private static <T> RoutedItem<T> row(long producerId, String topic, int partition, T data) {
        return new RoutedItem<>(topic, new Uuid(0, producerId), partition, data);
    }

    @Override
    List<RoutedItem<WritableTxnMarker>> requestItems(WriteTxnMarkersRequestData request) {
        List<RoutedItem<WritableTxnMarker>> rows = new ArrayList<>();
        request.markers().forEach(marker -> marker.topics().forEach(topic -> topic.partitionIndexes()
                .forEach(p -> rows.add(row(marker.producerId(), topic.name(), p, marker)))));
        return rows;
    }

    @Override
    WriteTxnMarkersRequestData request(
            ClusterMap map, WriteTxnMarkersRequestData original, List<RoutedItem<WritableTxnMarker>> rows) {
        Map<Long, WritableTxnMarker> markers = new LinkedHashMap<>();
        for (RoutedItem<WritableTxnMarker> row : rows) {
            List<WritableTxnMarkerTopic> topics = markers.computeIfAbsent(
                            row.data().producerId(),
                            id -> row.data().duplicate().setTopics(new ArrayList<>()))
                    .topics();
            WritableTxnMarkerTopic last = topics.isEmpty() ? null : topics.get(topics.size() - 1);
            if (last == null || !last.name().equals(row.name())) {
                last = new WritableTxnMarkerTopic().setName(row.name());
                topics.add(last);
            }
            last.partitionIndexes().add(row.partition());
        }
        return new WriteTxnMarkersRequestData().setMarkers(new ArrayList<>(markers.values()));
    }

    @Override
    List<RoutedItem<WritableTxnMarkerPartitionResult>> responseItems(WriteTxnMarkersResponseData response) {
        List<RoutedItem<WritableTxnMarkerPartitionResult>> rows = new ArrayList<>();
        response.markers().forEach(marker -> marker.topics().forEach(topic -> topic.partitions()
                .forEach(p -> rows.add(row(marker.producerId(), topic.name(), p.partitionIndex(), p)))));
        return rows;
    }

    @Override
    Errors error(WritableTxnMarkerPartitionResult responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    WriteTxnMarkersResponseData response(int throttleMs, List<RoutedItem<WritableTxnMarkerPartitionResult>> rows) {
        Map<Long, Map<String, WritableTxnMarkerTopicResult>> markers = new LinkedHashMap<>();
        rows.forEach(
                row -> markers.computeIfAbsent(row.topicId().getLeastSignificantBits(), id -> new LinkedHashMap<>())
                        .computeIfAbsent(row.name(), name -> new WritableTxnMarkerTopicResult().setName(name))
                        .partitions()
                        .add(row.data()));
        WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
        markers.forEach((producer, topics) -> response.markers()
                .add(new WritableTxnMarkerResult()
                        .setProducerId(producer)
                        .setTopics(new ArrayList<>(topics.values()))));
        return response;
    }

    @Override
    int throttleMs(WriteTxnMarkersResponseData response) {
        return 0; // the response has no throttle time
    }

    @Override
    WritableTxnMarkerPartitionResult failed(RoutedItem<WritableTxnMarker> requested, Errors error) {
        return new WritableTxnMarkerPartitionResult()
                .setPartitionIndex(requested.partition())
                .setErrorCode(error.code());
    }

    /** A lost response is not retried; the operator must first check whether the transaction has ended. */
    @Override
    boolean canRetry(WriteTxnMarkersRequestData request, WritableTxnMarker requested, Errors error) {
        return error != Errors.NETWORK_EXCEPTION;
    }
}
