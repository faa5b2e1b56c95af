package io.braid.broker.gateway;

import java.util.List;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Splits ShareGroupDescribe by group coordinator. */
final class ShareGroupDescribeRouting
        extends SplitRouting<ShareGroupDescribeRequestData, String, ShareGroupDescribeResponseData, DescribedGroup> {

    ShareGroupDescribeRouting() {
        super(RouteKind.GROUP);
    }

    @Override
    List<RoutedItem<String>> requestItems(ShareGroupDescribeRequestData request) {
        return request.groupIds().stream()
                .map(group -> RoutedItem.of(group, group))
                .toList();
    }

    @Override
    ShareGroupDescribeRequestData request(
            ClusterMap map, ShareGroupDescribeRequestData original, List<RoutedItem<String>> rows) {
        return new ShareGroupDescribeRequestData()
                .setIncludeAuthorizedOperations(original.includeAuthorizedOperations())
                .setGroupIds(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    List<RoutedItem<DescribedGroup>> responseItems(ShareGroupDescribeResponseData response) {
        return response.groups().stream()
                .map(one -> RoutedItem.of(one.groupId(), one))
                .toList();
    }

    @Override
    Errors error(DescribedGroup responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    ShareGroupDescribeResponseData response(int throttleMs, List<RoutedItem<DescribedGroup>> rows) {
        return new ShareGroupDescribeResponseData()
                .setThrottleTimeMs(throttleMs)
                .setGroups(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    int throttleMs(ShareGroupDescribeResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    DescribedGroup failed(RoutedItem<String> requested, Errors error) {
        return new DescribedGroup().setGroupId(requested.name()).setErrorCode(error.code());
    }
}
