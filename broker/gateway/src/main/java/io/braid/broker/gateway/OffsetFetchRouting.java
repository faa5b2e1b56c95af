package io.braid.broker.gateway;

import java.util.List;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;

/** Splits the batched versions of OffsetFetch by group coordinator. */
final class OffsetFetchRouting
        extends SplitRouting<
                OffsetFetchRequestData, OffsetFetchRequestGroup, OffsetFetchResponseData, OffsetFetchResponseGroup> {

    OffsetFetchRouting() {
        super(RouteKind.GROUP);
    }

    @Override
    List<RoutedItem<OffsetFetchRequestGroup>> requestItems(OffsetFetchRequestData request) {
        return request.groups().stream()
                .map(group -> RoutedItem.of(group.groupId(), group))
                .toList();
    }

    @Override
    OffsetFetchRequestData request(
            ClusterMap map, OffsetFetchRequestData original, List<RoutedItem<OffsetFetchRequestGroup>> rows) {
        return new OffsetFetchRequestData()
                .setRequireStable(original.requireStable())
                .setGroups(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    List<RoutedItem<OffsetFetchResponseGroup>> responseItems(OffsetFetchResponseData response) {
        return response.groups().stream()
                .map(group -> RoutedItem.of(group.groupId(), group))
                .toList();
    }

    @Override
    Errors error(OffsetFetchResponseGroup responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    OffsetFetchResponseData response(int throttleMs, List<RoutedItem<OffsetFetchResponseGroup>> rows) {
        return new OffsetFetchResponseData()
                .setThrottleTimeMs(throttleMs)
                .setGroups(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    int throttleMs(OffsetFetchResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    OffsetFetchResponseGroup failed(RoutedItem<OffsetFetchRequestGroup> requested, Errors error) {
        return new OffsetFetchResponseGroup().setGroupId(requested.name()).setErrorCode(error.code());
    }
}
