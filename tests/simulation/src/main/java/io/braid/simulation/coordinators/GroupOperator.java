package io.braid.simulation.coordinators;

import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupPartitionsRequest;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.ListPageRequest;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PageResponse;
import io.braid.protocol.page.PartitionCursor;
import io.braid.simulation.cluster.Cluster;
import java.util.HashSet;
import java.util.List;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** An operator's requests about one group. */
record GroupOperator(Cluster cluster, String group) {
    /** Sets the offsets of all shared topics to 0, which succeeds only while the group is empty. */
    boolean rewind() throws InterruptedException {
        return cluster.changes().rewind(group, cluster.ledger.sharedPartitions());
    }

    boolean delete() throws InterruptedException {
        return cluster.world.succeeds(
                "deleting " + group,
                cluster.admin().deleteConsumerGroups(List.of(group)).all());
    }

    /** Checks the assignment of a consumer group, and returns whether the group is stable. */
    boolean describe() throws Exception {
        var description = cluster.admin()
                .describeConsumerGroups(List.of(group))
                .describedGroups()
                .get(group);
        if (!cluster.world.succeeds("describing " + group, description)) {
            return false;
        }
        ConsumerGroupDescription found = description.get();
        List<TopicPartition> owned = found.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .toList();
        cluster.world.check(new HashSet<>(owned).size() == owned.size(), "a partition has one owner", found::toString);
        return found.groupState() == GroupState.STABLE;
    }

    /** Sends the requests of the console. */
    void page() throws InterruptedException {
        cluster.world.succeeds("listing groups", cluster.admin().listGroups().all());
        try (Connection connection = new Connection(cluster)) {
            for (ApiMessage request : List.of(
                    GroupsPageRequest.consuming("app.main", ""),
                    new GroupMembersRequest(group, 0),
                    new GroupPartitionsRequest(group, PartitionCursor.START, false),
                    GroupPartitionsRequest.sum(group, PartitionCursor.START, true),
                    new ListPageRequest(PageApis.TRANSACTIONS, "", new ListTransactionsRequestData()))) {
                connection
                        .coordinate(group, request, PageApis.VERSION, PageResponse.class)
                        .ifPresent(page -> cluster.world.check(
                                page.error() != Errors.UNKNOWN_SERVER_ERROR, "nothing throws", request::toString));
            }
        }
    }
}
