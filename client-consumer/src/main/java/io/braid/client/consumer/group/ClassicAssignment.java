package io.braid.client.consumer.group;

import io.braid.client.consumer.PartitionSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.StickyAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;

/**
 * Client-side assignment with Apache Kafka's assignors, so the result in a mixed group does not depend on which client
 * leads it. The assignor instances are kept between generations, because sticky assignors report their previous
 * assignment to the leader. Owned by its membership; does no I/O.
 */
final class ClassicAssignment {
    private static final Node[] NOWHERE = {}; // replica racks are ignored

    private final GroupConfig config;
    private final Map<ClassicAssignor, ConsumerPartitionAssignor> assignors = new EnumMap<>(ClassicAssignor.class);

    ClassicAssignment(GroupConfig config) {
        this.config = config;
        forget();
    }

    /** Resets the assignors when the member starts over. */
    void forget() {
        config.classicAssignors().forEach(assignor -> assignors.put(assignor, make(assignor)));
    }

    private static ConsumerPartitionAssignor make(ClassicAssignor assignor) {
        return switch (assignor) {
            case RANGE -> new RangeAssignor();
            case STICKY -> new StickyAssignor();
            case COOPERATIVE_STICKY -> new CooperativeStickyAssignor();
        };
    }

    /**
     * Returns whether rebalances are cooperative (KIP-429), which requires all configured assignors to be cooperative.
     */
    boolean cooperative() {
        return config.classicAssignors().stream().allMatch(assignor -> assignor == ClassicAssignor.COOPERATIVE_STICKY);
    }

    /** Returns the subscription that the member sends to the leader for one assignor. */
    byte[] subscription(ClassicAssignor assignor, Set<String> topics, PartitionSet owned, int generation) {
        ByteBuffer userData = assignors.get(assignor).subscriptionUserData(topics);
        return ConsumerProtocolCodec.subscription(
                topics, Optional.ofNullable(userData), owned, generation, config.rackId());
    }

    /** Passes the member's assignment to the assignor and returns the partitions. */
    @SuppressWarnings("removal") // the only way to pass a generation to an assignor
    List<TopicPartition> accept(String protocol, byte[] bytes, MemberIdentity identity) {
        Assignment assignment = ConsumerProtocolCodec.assignment(bytes);
        ConsumerGroupMetadata metadata =
                new ConsumerGroupMetadata(config.groupId(), identity.epoch(), identity.memberId(), config.instanceId());
        named(protocol).onAssignment(assignment, metadata);
        return assignment.partitions();
    }

    private ConsumerPartitionAssignor named(String protocol) {
        return assignors.values().stream()
                .filter(assignor -> assignor.name().equals(protocol))
                .findFirst()
                .orElseThrow(() -> notOffered(protocol));
    }

    /** Returns the topics to which any member of the group subscribes. */
    static Set<String> topics(List<JoinGroupResponseMember> members) {
        Set<String> topics = new TreeSet<>();
        members.forEach(member -> topics.addAll(ConsumerProtocolCodec.subscription(member.metadata(), Optional.empty())
                .topics()));
        return topics;
    }

    /**
     * Returns the task with which the leader computes every member's serialized assignment, ignoring unknown topics.
     * The task may be slow and may run on any thread. It throws a SchemaException if a member's subscription is
     * malformed.
     */
    Supplier<Map<String, byte[]>> computation(
            String protocol, List<JoinGroupResponseMember> members, Map<String, KnownTopic> topics) {
        ClassicAssignor chosen = config.classicAssignors().stream()
                .filter(assignor -> assignor.protocolName().equals(protocol))
                .findFirst()
                .orElseThrow(() -> notOffered(protocol));
        List<JoinGroupResponseMember> whole = List.copyOf(members);
        return () -> {
            Map<String, Subscription> subscriptions = new HashMap<>();
            for (JoinGroupResponseMember member : whole) {
                subscriptions.put(
                        member.memberId(),
                        ConsumerProtocolCodec.subscription(
                                member.metadata(), Optional.ofNullable(member.groupInstanceId())));
            }
            Map<String, byte[]> result = new TreeMap<>();
            make(chosen)
                    .assign(cluster(topics), new GroupSubscription(subscriptions))
                    .groupAssignment()
                    .forEach((member, part) -> result.put(member, ConsumerProtocolCodec.assignment(part)));
            return result;
        };
    }

    private static IllegalStateException notOffered(String protocol) {
        return new IllegalStateException("the group chose assignor " + protocol + ", which this member did not offer");
    }

    private static Cluster cluster(Map<String, KnownTopic> topics) {
        List<PartitionInfo> partitions = new ArrayList<>();
        for (KnownTopic topic : topics.values()) {
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                partitions.add(new PartitionInfo(topic.name(), partition, null, NOWHERE, NOWHERE));
            }
        }
        return new Cluster("", List.of(), partitions, Set.of(), Set.of());
    }
}
