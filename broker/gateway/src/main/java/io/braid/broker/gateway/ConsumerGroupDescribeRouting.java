package io.braid.broker.gateway;

import java.util.List;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Splits ConsumerGroupDescribe by group coordinator. */
final class ConsumerGroupDescribeRouting
        extends SplitRouting<
                ConsumerGroupDescribeRequestData, String, ConsumerGroupDescribeResponseData, DescribedGroup> {

    ConsumerGroupDescribeRouting() {
        super(RouteKind.GROUP);
    }

    @Override
    List<RoutedItem<String>> requestItems(ConsumerGroupDescribeRequestData request) {
        return request.groupIds().stream()
                .map(group -> RoutedItem.of(group, group))
                .toList();
    }

    @Override
    ConsumerGroupDescribeRequestData request(
            ClusterMap map, ConsumerGroupDescribeRequestData original, List<RoutedItem<String>> rows) {
        return new ConsumerGroupDescribeRequestData()
                .setIncludeAuthorizedOperations(original.includeAuthorizedOperations())
                .setGroupIds(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    List<RoutedItem<DescribedGroup>> responseItems(ConsumerGroupDescribeResponseData response) {
        return response.groups().stream()
                .map(one -> RoutedItem.of(one.groupId(), one))
                .toList();
    }

    @Override
    Errors error(DescribedGroup responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    ConsumerGroupDescribeResponseData response(int throttleMs, List<RoutedItem<DescribedGroup>> rows) {
        return new ConsumerGroupDescribeResponseData()
                .setThrottleTimeMs(throttleMs)
                .setGroups(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    int throttleMs(ConsumerGroupDescribeResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    DescribedGroup failed(RoutedItem<String> requested, Errors error) {
        return new DescribedGroup().setGroupId(requested.name()).setErrorCode(error.code());
    }
}
