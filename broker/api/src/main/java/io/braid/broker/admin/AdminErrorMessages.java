package io.braid.broker.admin;

import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** Writes a message into an error response, if its API has fields for one. */
final class AdminErrorMessages {
    /** The number of response entries that get the message. The rest get only the error code, to save space. */
    private static final int MAX_ROWS = 10_000;

    private static final int DESCRIBE_GROUPS_WITH_MESSAGES = 6;

    private AdminErrorMessages() {}

    static void set(ApiMessage failure, short version, String message) {
        if (failure instanceof DescribeConfigsResponseData configs) {
            set(configs.results().stream(), (row, text) -> row.setErrorMessage(text), message);
        } else if (failure instanceof DescribeGroupsResponseData groups && version >= DESCRIBE_GROUPS_WITH_MESSAGES) {
            set(groups.groups().stream(), (row, text) -> row.setErrorMessage(text), message);
        } else if (failure instanceof ConsumerGroupDescribeResponseData groups) {
            set(groups.groups().stream(), (row, text) -> row.setErrorMessage(text), message);
        } else if (failure instanceof StreamsGroupDescribeResponseData groups) {
            set(groups.groups().stream(), (row, text) -> row.setErrorMessage(text), message);
        } else if (failure instanceof ShareGroupDescribeResponseData groups) {
            set(groups.groups().stream(), (row, text) -> row.setErrorMessage(text), message);
        } else if (failure instanceof DescribeShareGroupOffsetsResponseData groups) {
            set(groups.groups().stream(), (row, text) -> row.setErrorMessage(text), message);
        } else if (failure instanceof StreamsGroupHeartbeatResponseData heartbeat) {
            heartbeat.setErrorMessage(message);
        } else if (failure instanceof DeleteAclsResponseData acls) {
            set(acls.filterResults().stream(), (row, text) -> row.setErrorMessage(text), message);
        } else if (failure instanceof DescribeProducersResponseData producers) {
            set(
                    producers.topics().stream().flatMap(topic -> topic.partitions().stream()),
                    (row, text) -> row.setErrorMessage(text),
                    message);
        } else if (failure instanceof ElectLeadersResponseData elections) {
            set(
                    elections.replicaElectionResults().stream().flatMap(topic -> topic.partitionResult().stream()),
                    (row, text) -> row.setErrorMessage(text),
                    message);
        } else if (failure instanceof AlterPartitionReassignmentsResponseData moves) {
            moves.setErrorMessage(message);
            set(
                    moves.responses().stream().flatMap(topic -> topic.partitions().stream()),
                    (row, text) -> row.setErrorMessage(text),
                    message);
        } else if (failure instanceof ListPartitionReassignmentsResponseData moves) {
            moves.setErrorMessage(message);
        } else if (failure instanceof DescribeAclsResponseData acls) {
            acls.setErrorMessage(message);
        } else if (failure instanceof DescribeClientQuotasResponseData quotas) {
            quotas.setErrorMessage(message);
        } else if (failure instanceof DescribeUserScramCredentialsResponseData users) {
            users.setErrorMessage(message);
        }
    }

    private static <T> void set(Stream<T> rows, BiConsumer<T, String> setter, String message) {
        int[] count = {0};
        rows.forEachOrdered(row -> setter.accept(row, count[0]++ < MAX_ROWS ? message : null));
    }
}
