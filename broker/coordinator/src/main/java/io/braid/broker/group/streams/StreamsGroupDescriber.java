package io.braid.broker.group.streams;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.consumer.Member;
import io.braid.broker.group.consumer.MemberSubscription;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Topology;

/** Builds a group's entry in a StreamsGroupDescribe response. Stateless. */
final class StreamsGroupDescriber {
    private StreamsGroupDescriber() {}

    static DescribedGroup of(StreamsGroup group, ClusterImage image) {
        TaskPlan plan = group.plan(image);
        List<Subtopology> subtopologies = group.topology().subtopologies().stream()
                .map(subtopology -> new Subtopology()
                        .setSubtopologyId(subtopology.id())
                        .setSourceTopics(subtopology.sourceTopics())
                        .setRepartitionSinkTopics(subtopology.repartitionSinks())
                        .setRepartitionSourceTopics(topics(subtopology.repartitionSources(), plan))
                        .setStateChangelogTopics(topics(subtopology.changelogs(), plan)))
                .toList();
        return new DescribedGroup()
                .setGroupId(group.groupId())
                .setGroupState(group.stateName())
                .setGroupEpoch(group.epoch())
                .setAssignorName("sticky")
                .setAssignmentEpoch(group.assignmentEpoch())
                .setTopology(new Topology().setEpoch(group.topology().epoch()).setSubtopologies(subtopologies))
                .setMembers(group.members().stream()
                        .map(member -> member(group, member))
                        .toList());
    }

    private static List<TopicInfo> topics(List<InternalTopic> topics, TaskPlan plan) {
        return topics.stream()
                .map(topic -> new TopicInfo()
                        .setName(topic.name())
                        .setPartitions(plan.partitionCounts().getOrDefault(topic.name(), topic.partitions()))
                        .setReplicationFactor((short) topic.replicationFactor())
                        .setTopicConfigs(pairs(topic.configs())))
                .toList();
    }

    private static StreamsGroupDescribeResponseData.Member member(StreamsGroup group, Member member) {
        MemberSubscription subscription = member.subscription();
        StreamsInstance instance = group.instances().of(member.memberId());
        return new StreamsGroupDescribeResponseData.Member()
                .setMemberId(member.memberId())
                .setMemberEpoch(member.epoch())
                .setInstanceId(subscription.instanceId().isEmpty() ? null : subscription.instanceId())
                .setRackId(subscription.rackId().isEmpty() ? null : subscription.rackId())
                .setClientId(subscription.clientId())
                .setClientHost(subscription.clientHost())
                .setTopologyEpoch(group.topology().epoch())
                .setProcessId(instance.processId())
                .setUserEndpoint(instance.endpoint()
                        .map(endpoint -> new Endpoint().setHost(endpoint.host()).setPort(endpoint.port()))
                        .orElse(null))
                .setClientTags(pairs(instance.tags()))
                .setAssignment(assignment(group.topology(), member.assigned()))
                .setTargetAssignment(assignment(group.topology(), group.target(member.memberId())));
    }

    private static Assignment assignment(StreamsTopology topology, PartitionSet tasks) {
        BiFunction<String, List<Integer>, TaskIds> entry =
                (id, partitions) -> new TaskIds().setSubtopologyId(id).setPartitions(partitions);
        return new Assignment()
                .setActiveTasks(topology.list(Tasks.actives(tasks), entry))
                .setStandbyTasks(topology.list(Tasks.standbys(tasks), entry));
    }

    private static List<KeyValue> pairs(List<Map.Entry<String, String>> pairs) {
        return pairs.stream()
                .map(pair -> new KeyValue().setKey(pair.getKey()).setValue(pair.getValue()))
                .toList();
    }
}
