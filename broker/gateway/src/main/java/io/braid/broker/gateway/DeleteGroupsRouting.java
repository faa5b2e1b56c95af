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
        super(RouteKind.GROUP);
    }

    @Override
    boolean writes() {
        return true;
    }

    @Override
    List<RoutedItem<String>> requestItems(DeleteGroupsRequestData request) {
        return request.groupsNames().stream()
                .map(group -> RoutedItem.of(group, group))
                .toList();
    }

    @Override
    DeleteGroupsRequestData request(ClusterMap map, DeleteGroupsRequestData original, List<RoutedItem<String>> rows) {
        return new DeleteGroupsRequestData()
                .setGroupsNames(rows.stream().map(RoutedItem::data).toList());
    }

    @Override
    List<RoutedItem<DeletableGroupResult>> responseItems(DeleteGroupsResponseData response) {
        return response.results().stream()
                .map(one -> RoutedItem.of(one.groupId(), one.duplicate()))
                .toList();
    }

    @Override
    Errors error(DeletableGroupResult responded) {
        return Errors.forCode(responded.errorCode());
    }

    @Override
    DeleteGroupsResponseData response(int throttleMs, List<RoutedItem<DeletableGroupResult>> rows) {
        DeleteGroupsResponseData response = new DeleteGroupsResponseData().setThrottleTimeMs(throttleMs);
        rows.forEach(row -> response.results().add(row.data()));
        return response;
    }

    @Override
    int throttleMs(DeleteGroupsResponseData response) {
        return response.throttleTimeMs();
    }

    @Override
    DeletableGroupResult failed(RoutedItem<String> requested, Errors error) {
        return new DeletableGroupResult().setGroupId(requested.name()).setErrorCode(error.code());
    }
}
