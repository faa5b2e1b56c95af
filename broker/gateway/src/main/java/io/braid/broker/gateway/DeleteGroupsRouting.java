package io.braid.broker.gateway;

import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.Errors;

/** Splits DeleteGroups by group coordinator. */
final class DeleteGroupsRouting
        extends SplitRouting<DeleteGroupsRequestData, String, DeleteGroupsResponseData, DeletableGroupResult> {

    DeleteGroupsRouting() {
        super(Place.GROUP);
    }

    @Override
    boolean writes() {
        return true;
    }

    @Override
    List<Row<String>> asked(DeleteGroupsRequestData request) {
        return request.groupsNames().stream().map(group -> Row.of(group, group)).toList();
    }

    @Override
    DeleteGroupsRequestData request(ClusterMap map, DeleteGroupsRequestData original, List<Row<String>> rows) {
        return new DeleteGroupsRequestData()
                .setGroupsNames(rows.stream().map(Row::data).toList());
    }

    @Override
    List<Row<DeletableGroupResult>> answered(DeleteGroupsResponseData response) {
        return response.results().stream()
                .map(one -> Row.of(one.groupId(), one.duplicate()))
                .toList();
    }

    @Override
    Errors error(DeletableGroupResult answered) {
        return Errors.forCode(answered.errorCode());
    }

    @Override
    DeleteGroupsResponseData response(int throttleMs, List<Row<DeletableGroupResult>> rows) {
        DeleteGroupsResponseData response = new DeleteGroupsResponseData().setThrottleTimeMs(throttleMs);
        rows.forEach(row -> response.results().add(row.data()));
        return response;
    }

    @Override
    int throttleMs(DeleteGroupsResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    DeletableGroupResult failed(Row<String> requested, Errors error) {
        return new DeletableGroupResult().setGroupId(requested.name()).setErrorCode(error.code());
    }
}
