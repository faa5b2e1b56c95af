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
        super(Place.GROUP);
    }

    @Override
    List<Row<String>> asked(ConsumerGroupDescribeRequestData request) {
        return request.groupIds().stream().map(group -> Row.of(group, group)).toList();
    }

    @Override
    ConsumerGroupDescribeRequestData request(
            ClusterMap map, ConsumerGroupDescribeRequestData original, List<Row<String>> rows) {
        return new ConsumerGroupDescribeRequestData()
                .setIncludeAuthorizedOperations(original.includeAuthorizedOperations())
                .setGroupIds(rows.stream().map(Row::data).toList());
    }

    @Override
    List<Row<DescribedGroup>> answered(ConsumerGroupDescribeResponseData response) {
        return response.groups().stream().map(one -> Row.of(one.groupId(), one)).toList();
    }

    @Override
    Errors error(DescribedGroup answered) {
        return Errors.forCode(answered.errorCode());
    }

    @Override
    ConsumerGroupDescribeResponseData response(int throttleMs, List<Row<DescribedGroup>> rows) {
        return new ConsumerGroupDescribeResponseData()
                .setThrottleTimeMs(throttleMs)
                .setGroups(rows.stream().map(Row::data).toList());
    }

    @Override
    int throttleMs(ConsumerGroupDescribeResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    DescribedGroup failed(Row<String> requested, Errors error) {
        return new DescribedGroup().setGroupId(requested.name()).setErrorCode(error.code());
    }
}
