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
        super(Place.GROUP);
    }

    @Override
    List<Row<String>> asked(DescribeGroupsRequestData request) {
        return request.groups().stream().map(group -> Row.of(group, group)).toList();
    }

    @Override
    DescribeGroupsRequestData request(ClusterMap map, DescribeGroupsRequestData original, List<Row<String>> rows) {
        return new DescribeGroupsRequestData()
                .setIncludeAuthorizedOperations(original.includeAuthorizedOperations())
                .setGroups(rows.stream().map(Row::data).toList());
    }

    @Override
    List<Row<DescribedGroup>> answered(DescribeGroupsResponseData response) {
        return response.groups().stream().map(one -> Row.of(one.groupId(), one)).toList();
    }

    @Override
    Errors error(DescribedGroup answered) {
        return Errors.forCode(answered.errorCode());
    }

    @Override
    DescribeGroupsResponseData response(int throttleMs, List<Row<DescribedGroup>> rows) {
        return new DescribeGroupsResponseData()
                .setThrottleTimeMs(throttleMs)
                .setGroups(rows.stream().map(Row::data).toList());
    }

    @Override
    int throttleMs(DescribeGroupsResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    DescribedGroup failed(Row<String> requested, Errors error) {
        return new DescribedGroup().setGroupId(requested.name()).setErrorCode(error.code());
    }
}
