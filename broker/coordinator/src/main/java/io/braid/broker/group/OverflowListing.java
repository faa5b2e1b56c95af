package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetPending;
import io.braid.image.ClusterImage;
import io.braid.log.state.StateReader;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;

/** Adds all {@link OverflowOffsets} of a group to an OffsetFetch response. Created on the core's thread, then owned by a reader thread. */
final class OverflowListing implements OffsetReads.Scan {
    /** The estimated heap usage of one topic of a response, excluding its name. */
    private static final int TOPIC_BYTES = 96;

    private final OverflowView view;
    private final ClusterImage image;
    private final long maxBytes;
    private final Predicate<String> mayDescribe;
    private final Set<TopicIdPartition> unstable = new HashSet<>();
    private final List<OffsetFetchResponseTopics> topics;
    private long bytes;

    /** @param stable whether to reject offsets that an open transaction may change */
    OverflowListing(
            DecisionContext context,
            OverflowOffsets overflow,
            Predicate<String> mayDescribe,
            boolean stable,
            List<OffsetFetchResponseTopics> topics) {
        this.view = OverflowView.of(overflow, context.state().store());
        this.image = context.image();
        this.maxBytes = context.memory().budgetBytes();
        this.mayDescribe = mayDescribe;
        this.topics = topics;
        if (stable) {
            context.state().pending().snapshot(overflow.groupId(), record -> {
                if (record instanceof OffsetPending pending) {
                    unstable.add(new TopicIdPartition(pending.topicId(), pending.partition(), pending.topic()));
                }
            });
        }
    }

    @Override
    public long run(StateReader reader) throws IOException {
        view.forEach(reader, offset -> {
            if (image.topic(offset.topicId()).isPresent() && mayDescribe.test(offset.topic())) {
                add(offset);
            }
            return bytes <= maxBytes;
        });
        topics.sort(Comparator.comparing(OffsetFetchResponseTopics::name));
        return bytes;
    }

    private void add(OffsetCommitted found) {
        if (topics.isEmpty() || !topics.get(topics.size() - 1).name().equals(found.topic())) {
            topics.add(new OffsetFetchResponseTopics().setName(found.topic()).setTopicId(found.topicId()));
            bytes += TOPIC_BYTES + CoordinatorFootprint.of(found.topic());
        }
        OffsetFetchResponsePartitions partition = FetchOffsets.withoutOffset(found.partition());
        if (unstable.contains(new TopicIdPartition(found.topicId(), found.partition(), found.topic()))) {
            partition.setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
        } else {
            FetchOffsets.fill(partition, found.offset());
        }
        topics.get(topics.size() - 1).partitions().add(partition);
        bytes += FetchOffsets.PARTITION_BYTES + CoordinatorFootprint.of(partition.metadata());
    }
}
