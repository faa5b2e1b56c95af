package io.braid.broker.operations;

import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.GroupPartitionsResponse.Partition;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** A partition that is assigned to a member or has a committed offset. Unknown values are empty. */
public record GroupPartition(
        TopicPartition name,
        Optional<Long> committed,
        Optional<Long> end,
        Optional<Long> lag,
        Optional<GroupMember> member) {
    public static List<GroupPartition> of(GroupPartitionsResponse page) {
        return page.topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(one -> of(topic.name(), one, page.members())))
                .toList();
    }

    public static GroupPartition of(String topic, Partition partition, List<GroupMember> members) {
        Optional<Long> committed = known(partition.committed());
        Optional<Long> end = known(partition.end());
        return new GroupPartition(
                new TopicPartition(topic, partition.number()),
                committed,
                end,
                committed.isPresent() && end.isPresent() ? Optional.of(partition.lag()) : Optional.empty(),
                known(partition.member()).map(index -> members.get(index.intValue())));
    }

    private static Optional<Long> known(long value) {
        return value == GroupPartitionsResponse.NONE ? Optional.empty() : Optional.of(value);
    }
}
