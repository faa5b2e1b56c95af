package io.braid.broker.gateway;

import java.util.List;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Splits DescribeGroups by group coordinator. */
final class DescribeGroupsRouting
        extends SplitRouting<DescribeGroupsRequestData, String, DescribeGroupsResponseData, DescribedGroup> {

    DescribeGroupsRouting() {
        super(RouteKind.GROUP);
    }

    @Override
    List<RoutedItem<String>> requestItems(DescribeGroupsRequestData request) {
        return request.groups().stream()
                .map(group -> RoutedItem.of(group, group))
                .toList();
    }

    @Override
    DescribeGroupsRequestData request(
            ClusterMap map, DescribeGroupsRequestData original, List<RoutedItem<String>> rows) {
        return new DescribeGroupsRequestData()
                .setIncludeAuthorizedOperations(original.includeAuthorizedOperations())
                .setGroups(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    List<RoutedItem<DescribedGroup>> responseItems(DescribeGroupsResponseData response) {
        return response.groups().stream()
                .map(one -> RoutedItem.of(one.groupId(), one))
                .toList();
    }

    @Override
    Errors error(DescribedGroup responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    DescribeGroupsResponseData response(int throttleMs, List<RoutedItem<DescribedGroup>> rows) {
        return new DescribeGroupsResponseData()
                .setThrottleTimeMs(throttleMs)
                .setGroups(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    int throttleMs(DescribeGroupsResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    DescribedGroup failed(RoutedItem<String> requested, Errors error) {
        return new DescribedGroup().setGroupId(requested.name()).setErrorCode(error.code());
    }
}
