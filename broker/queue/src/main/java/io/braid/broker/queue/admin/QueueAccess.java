package io.braid.broker.queue.admin;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.share.NamedTotals;
import io.braid.broker.share.QueueReport;
import io.braid.broker.share.QueueReport.Partition;
import io.braid.broker.share.QueueReport.Stuck;
import io.braid.broker.share.QueueStatus;
import io.braid.broker.share.QueueTotals;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Applies one caller's ACLs to queues. Counts require DESCRIBE on the topic. Stuck keys and problems can quote records,
 * so they require READ, which for a view must also cover its prefix.
 */
record QueueAccess(ClusterImage image, Authorizer authorizer, Caller caller) {
    private static final String HIDDEN_PROBLEM = "showing this problem requires READ permission on the topic";

    /** The queues of one topic. */
    record TopicQueues(TopicImage topic, List<QueueStatus> queues) {
        QueueTotals totals() {
            return QueueTotals.sum(queues);
        }
    }

    /** Authorizes an operation on a group and, unless it is "", on a topic, which must exist. */
    ApiError check(AclOperation operation, String group, String topic) {
        if (!authorizer.allows(caller, operation, ResourceType.GROUP, group)) {
            return new ApiError(Errors.GROUP_AUTHORIZATION_FAILED, "no " + operation + " permission on group " + group);
        }
        if (topic.isEmpty()) {
            return ApiError.NONE;
        }
        if (!authorizer.allowsOnTopic(caller, operation, topic)) {
            return new ApiError(Errors.TOPIC_AUTHORIZATION_FAILED, "no " + operation + " permission on topic " + topic);
        }
        return image.topic(topic).isPresent()
                ? ApiError.NONE
                : new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "topic " + topic + " does not exist");
    }

    /** Returns the selection for {@link ClusterQueues} of a topic that {@link #check} has accepted. */
    Set<Uuid> select(String topic) {
        return topic.isEmpty()
                ? Set.of()
                : Set.of(image.topic(topic).orElseThrow().id());
    }

    boolean describesGroup(String group) {
        return authorizer.quietly().allows(caller, AclOperation.DESCRIBE, ResourceType.GROUP, group);
    }

    /** Groups queues by topic, in name order. Omits the topics that are deleted or that the caller may not describe. */
    List<TopicQueues> visible(List<QueueStatus> queues) {
        return queues.stream().collect(Collectors.groupingBy(queue -> queue.id().topicId())).entrySet().stream()
                .flatMap(entry ->
                        image.topic(entry.getKey()).map(topic -> new TopicQueues(topic, entry.getValue())).stream())
                .filter(one -> authorizer
                        .quietly()
                        .allowsOnTopic(
                                caller, AclOperation.DESCRIBE, one.topic().name()))
                .sorted(Comparator.comparing(one -> one.topic().name()))
                .toList();
    }

    QueueTotals totals(List<QueueStatus> queues) {
        return visible(queues).stream().map(TopicQueues::totals).reduce(QueueTotals.NONE, QueueTotals::plus);
    }

    /** Summarizes queues, with up to {@code limit} entries in each list. */
    QueueReport report(ClusterQueues.Result<List<QueueStatus>> described, int limit) {
        List<NamedTotals> topics = new ArrayList<>();
        List<Partition> partitions = new ArrayList<>();
        List<Stuck> stuck = new ArrayList<>();
        for (TopicQueues one : visible(described.value())) {
            String name = one.topic().name();
            boolean reads = reads(one.topic());
            topics.add(new NamedTotals(name, one.totals()));
            for (QueueStatus queue : one.queues()) {
                int partition = queue.id().partition();
                String problem = reads || queue.problem().isEmpty() ? queue.problem() : HIDDEN_PROBLEM;
                partitions.add(new Partition(name, partition, queue.startOffset(), QueueTotals.of(queue), problem));
                if (reads) {
                    queue.stuck().forEach(key -> stuck.add(new Stuck(name, partition, key)));
                }
            }
        }
        return new QueueReport(
                topics.stream().map(NamedTotals::totals).reduce(QueueTotals.NONE, QueueTotals::plus),
                first(limit, topics, Comparator.comparing(NamedTotals::totals, QueueTotals.URGENT_FIRST)),
                first(
                        limit,
                        partitions,
                        Comparator.comparing(Partition::totals, QueueTotals.URGENT_FIRST)
                                .thenComparing(Partition::topic)
                                .thenComparingInt(Partition::partition)),
                first(limit, stuck, Comparator.comparingLong(one -> -one.key().waiting())),
                described.failure());
    }

    private boolean reads(TopicImage topic) {
        return authorizer.quietly().allowsRead(caller, topic);
    }

    private static <T> List<T> first(int limit, List<T> all, Comparator<T> order) {
        return all.stream().sorted(order).limit(limit).toList();
    }
}
