package io.braid.cli.groups;

import io.braid.broker.operations.GroupPartition;
import io.braid.cli.connection.Chunks;
import io.braid.cli.offsets.OffsetLookup;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupPartitionsResponse;
import io.braid.protocol.page.GroupPartitionsResponse.Partition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.common.TopicPartition;

/**
 * The partitions of a group that are assigned or have a committed offset, in partition order. Stores only a few numbers
 * per partition, since a group can have very many. Immutable once {@link #of} returns.
 */
final class GroupPartitionTable {

    private static final int UNKNOWN = GroupPartitionsResponse.NONE;

    private final List<TopicPartition> partitions;
    private final List<GroupMember> members;
    private final int[] owners; // index into members
    private final long[] committed;
    private final long[] ends;

    private GroupPartitionTable(List<TopicPartition> partitions, List<MemberDescription> members) {
        this.partitions = partitions;
        this.members = members.stream().map(AdminGroupCatalog::member).toList();
        owners = new int[partitions.size()];
        committed = new long[partitions.size()];
        ends = new long[partitions.size()];
        Arrays.fill(owners, UNKNOWN);
        Arrays.fill(committed, UNKNOWN);
        Arrays.fill(ends, UNKNOWN);
    }

    /** Fetches the owner, committed offset and log end offset of each partition of a group. */
    static GroupPartitionTable of(GroupsClient client, ConsumerGroupDescription group) {
        List<MemberDescription> members = List.copyOf(group.members());
        GroupPartitionTable all =
                new GroupPartitionTable(union(client.partitionsOf(group.groupId()), members), members);
        for (int member = 0; member < members.size(); member++) {
            for (TopicPartition owned : members.get(member).assignment().topicPartitions()) {
                all.owners[Collections.binarySearch(all.partitions, owned, Chunks.PARTITION_ORDER)] = member;
            }
        }
        for (int from = 0; from < all.partitions.size(); from += Chunks.PARTITIONS) {
            int to = Math.min(all.partitions.size(), from + Chunks.PARTITIONS);
            List<TopicPartition> some = all.partitions.subList(from, to);
            Map<TopicPartition, Long> committed = client.committed(group.groupId(), some);
            Map<TopicPartition, Long> ends = client.offsets(some, OffsetLookup.LATEST);
            for (int i = from; i < to; i++) {
                all.committed[i] = committed.getOrDefault(all.partitions.get(i), (long) UNKNOWN);
                all.ends[i] = ends.getOrDefault(all.partitions.get(i), (long) UNKNOWN);
            }
        }
        return all;
    }

    private static List<TopicPartition> union(List<TopicPartition> committed, List<MemberDescription> members) {
        List<TopicPartition> sorted = new ArrayList<>(committed);
        members.forEach(member -> sorted.addAll(member.assignment().topicPartitions()));
        sorted.sort(Chunks.PARTITION_ORDER);
        List<TopicPartition> union = new ArrayList<>(sorted.size());
        for (TopicPartition partition : sorted) {
            if (union.isEmpty() || !union.get(union.size() - 1).equals(partition)) {
                union.add(partition);
            }
        }
        return union;
    }

    int size() {
        return partitions.size();
    }

    GroupPartition row(int index) {
        TopicPartition name = partitions.get(index);
        Partition offsets = new Partition(name.partition(), committed[index], ends[index], owners[index]);
        return GroupPartition.of(name.topic(), offsets, members);
    }

    /** Returns the total lag of the partitions whose committed offset and log end offset are both known. */
    long lag() {
        return IntStream.range(0, size())
                .mapToLong(i -> row(i).lag().orElse(0L))
                .sum();
    }
}
