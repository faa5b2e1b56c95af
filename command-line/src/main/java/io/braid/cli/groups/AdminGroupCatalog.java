package io.braid.cli.groups;

import io.braid.broker.group.consumer.Membership;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.KafkaFutures;
import io.braid.protocol.page.GroupMember;
import io.braid.protocol.page.GroupMembersResponse.Summary;
import io.braid.protocol.page.GroupsPageResponse.Group;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * A catalog based on Kafka's admin client, which it closes. It is for properties that only that client supports and for brokers without the
 * paged APIs. The group list and each group are fetched in full.
 */
record AdminGroupCatalog(GroupsClient client) implements GroupCatalog {

    @Override
    public void list(String prefix, Collection<String> states, Collection<String> types, Consumer<Group> each) {
        ListGroupsOptions filter = new ListGroupsOptions()
                .inGroupStates(states.stream().map(GroupState::parse).collect(Collectors.toSet()))
                .withTypes(types.stream().map(GroupType::parse).collect(Collectors.toSet()));
        KafkaFutures.await(client.admin().listGroups(filter).all()).stream()
                .filter(group -> group.groupId().startsWith(prefix))
                .map(group -> new Group(
                        group.groupId(),
                        group.type().map(AdminGroupCatalog::name).orElse(""),
                        group.groupState().map(Object::toString).orElse(""),
                        group.protocol()))
                .sorted(Comparator.comparing(Group::id))
                .forEach(each);
    }

    private static String name(GroupType type) {
        return type.toString().toLowerCase(Locale.ROOT);
    }

    @Override
    public boolean describe(String id, Visitor visitor) {
        ConsumerGroupDescription group;
        try {
            group = description(id);
        } catch (GroupIdNotFoundException e) {
            visit(shareGroup(id, e), visitor);
            return true;
        }
        GroupPartitionTable partitions = GroupPartitionTable.of(client, group);
        visitor.onGroup(new Summary(
                id,
                name(group.type()),
                group.groupState().toString(),
                group.partitionAssignor(),
                group.coordinator().id(),
                group.members().size(),
                partitions.lag()));
        group.members()
                .forEach(member -> visitor.onMember(
                        member(member),
                        OptionalInt.of(member.assignment().topicPartitions().size())));
        boolean complete = true;
        for (int i = 0; i < partitions.size(); i++) {
            var row = partitions.row(i);
            complete &= row.committed().isEmpty() || row.end().isPresent();
            visitor.onPartition(row);
        }
        visitor.onEnd();
        return complete;
    }

    @Override
    public Membership membership(String id) {
        try {
            ConsumerGroupDescription group = description(id);
            return new Membership(name(group.type()), group.members().size());
        } catch (GroupIdNotFoundException e) {
            return new Membership(
                    name(GroupType.SHARE), shareGroup(id, e).members().size());
        }
    }

    private static void visit(ShareGroupDescription group, Visitor visitor) {
        visitor.onGroup(new Summary(
                group.groupId(),
                name(GroupType.SHARE),
                group.groupState().toString(),
                "",
                group.coordinator().id(),
                group.members().size(),
                0));
        for (var member : group.members()) {
            visitor.onMember(
                    new GroupMember(member.consumerId(), "", member.clientId(), member.host()),
                    OptionalInt.of(member.assignment().topicPartitions().size()));
        }
        visitor.onEnd();
    }

    /** Describes a group that is not a consumer group. Throws {@code notFound} if the cluster has no share groups. */
    private ShareGroupDescription shareGroup(String id, GroupIdNotFoundException notFound) {
        try {
            return KafkaFutures.await(client.admin()
                    .describeShareGroups(List.of(id))
                    .describedGroups()
                    .get(id));
        } catch (UnsupportedVersionException e) {
            throw notFound;
        }
    }

    private ConsumerGroupDescription description(String id) {
        return KafkaFutures.await(client.admin()
                .describeConsumerGroups(List.of(id))
                .describedGroups()
                .get(id));
    }

    static GroupMember member(MemberDescription member) {
        return new GroupMember(
                member.consumerId(), member.groupInstanceId().orElse(""), member.clientId(), member.host());
    }

    @Override
    public void committed(String group, Consumer<Map<TopicPartition, Long>> some) {
        for (List<TopicPartition> next : Chunks.of(client.partitionsOf(group), Chunks.PARTITIONS)) {
            some.accept(client.committed(group, next));
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
