package io.braid.broker.group.decision;

import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.Group;
import io.braid.broker.group.GroupOffsets;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.image.TopicImage;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** Processes OffsetDelete (KIP-496): deletes committed and pending offsets of topics to which no member subscribes. */
public record DeleteOffsets(OffsetDeleteRequestData request, Predicate<String> mayRead) {

    public OffsetDeleteResponseData decide(DecisionContext context) {
        Optional<Group> group = context.group(request.groupId());
        OffsetDeleteResponseData response = new OffsetDeleteResponseData();
        if (request.groupId().isEmpty()) {
            return response.setErrorCode(Errors.INVALID_GROUP_ID.code());
        }
        boolean exists = context.exists(request.groupId()) || context.hasPendingOffsets(request.groupId());
        if (!exists || group.filter(Group::usesQueues).isPresent()) {
            return response.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code());
        }
        boolean foreign =
                group.isPresent() && !group.get().isEmpty() && !group.get().knowsSubscriptions();
        if (foreign) {
            return response.setErrorCode(Errors.NON_EMPTY_GROUP.code());
        }
        for (OffsetDeleteRequestTopic requested : request.topics()) {
            Optional<TopicImage> topic = context.image().topic(requested.name());
            OffsetDeleteResponseTopic result = new OffsetDeleteResponseTopic().setName(requested.name());
            for (OffsetDeleteRequestPartition partition : requested.partitions()) {
                Errors error = check(group, requested.name(), topic, partition.partitionIndex());
                if (error == Errors.NONE) {
                    remove(context, topic.get(), partition.partitionIndex());
                    context.state()
                            .addedPartitions()
                            .forget(context, request.groupId(), topic.get().id());
                }
                result.partitions()
                        .add(new OffsetDeleteResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error.code()));
            }
            response.topics().add(result);
        }
        return response;
    }

    private Errors check(Optional<Group> group, String name, Optional<TopicImage> topic, int partition) {
        if (!mayRead.test(name)) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        if (topic.isEmpty() || partition < 0 || partition >= topic.get().partitionCount()) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        boolean used =
                group.isPresent() && group.get().isSubscribedTo(topic.get().id(), name);
        return used ? Errors.GROUP_SUBSCRIBED_TO_TOPIC : Errors.NONE;
    }

    private void remove(DecisionContext context, TopicImage topic, int partition) {
        context.state()
                .pending()
                .tombstones(request.groupId(), topic, partition)
                .forEach(context::write);
        GroupOffsets offsets = context.state().offsets(request.groupId());
        if (offsets != null && offsets.has(topic.name(), topic.id(), partition)) {
            context.write(new OffsetRemoved(request.groupId(), topic.name(), topic.id(), partition));
        }
    }
}
