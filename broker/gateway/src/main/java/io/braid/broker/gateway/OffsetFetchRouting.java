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
        super(Place.GROUP);
    }

    @Override
    List<Row<OffsetFetchRequestGroup>> asked(OffsetFetchRequestData request) {
        return request.groups().stream()
                .map(group -> Row.of(group.groupId(), group))
                .toList();
    }

    @Override
    OffsetFetchRequestData request(
            ClusterMap map, OffsetFetchRequestData original, List<Row<OffsetFetchRequestGroup>> rows) {
        return new OffsetFetchRequestData()
                .setRequireStable(original.requireStable())
                .setGroups(rows.stream().map(Row::data).toList());
    }

    @Override
    List<Row<OffsetFetchResponseGroup>> answered(OffsetFetchResponseData response) {
        return response.groups().stream()
                .map(group -> Row.of(group.groupId(), group))
                .toList();
    }

    @Override
    Errors error(OffsetFetchResponseGroup answered) {
        return Errors.forCode(answered.errorCode());
    }

    @Override
    OffsetFetchResponseData response(int throttleMs, List<Row<OffsetFetchResponseGroup>> rows) {
        return new OffsetFetchResponseData()
                .setThrottleTimeMs(throttleMs)
                .setGroups(rows.stream().map(Row::data).toList());
    }

    @Override
    int throttleMs(OffsetFetchResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    OffsetFetchResponseGroup failed(Row<OffsetFetchRequestGroup> requested, Errors error) {
        return new OffsetFetchResponseGroup().setGroupId(requested.name()).setErrorCode(error.code());
    }
}
