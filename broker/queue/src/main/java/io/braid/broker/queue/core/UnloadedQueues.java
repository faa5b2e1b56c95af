package io.braid.broker.queue.core;

import io.braid.broker.share.PartitionBits;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueStatus;
import io.braid.broker.share.QueueSubscriptions;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Describes a group's partitions in one shard that have a start offset but no {@link ShareQueue}: the packed partitions of wide topics, and added
 * partitions that no worker has fetched yet. Valid within one {@link QueueRequest}.
 */
public record UnloadedQueues(QueueCore core, ClusterImage image, QueueTable queues, int shardId, String group) {
    /** A group whose wide topics have more partitions lists only those with a backlog, up to about this many. */
    static final int MAX_LISTED = 100_000;

    /**
     * The entries of a description.
     *
     * @param unread the partitions whose status requires their log
     */
    public record Listing(List<QueueSummary> unread, List<QueueStatus> complete) {}

    /** Returns the added partitions that no survey covers. An empty set selects all topics. */
    public List<QueueSummary> added(Set<Uuid> topics) {
        return grown(topics)
                .flatMap(topic -> unsurveyed(topic)
                        .filter(partition -> isUnloaded(topic, partition))
                        .mapToObj(partition -> summary(topic, partition, 0, "")))
                .toList();
    }

    private IntStream unsurveyed(TopicImage topic) {
        int first = QueueSubscriptions.firstAdded(image, group, topic);
        return WideTopics.isWide(topic)
                ? topic.relocations().sorted().stream()
                        .mapToInt(Relocation::partition)
                        .filter(partition -> partition >= first && !WideTopics.isOriginal(topic, partition))
                : IntStream.range(first, topic.partitionCount());
    }

    /** Returns the topics that need a survey for {@link #list}. An empty set selects all topics. */
    public List<Uuid> wideTopics(Set<Uuid> topics) {
        return Stream.concat(
                        core.wideTopics().of(group, topics).stream()
                                .map(topic -> topic.id().topicId()),
                        grown(topics).filter(topic -> WideTopics.isWide(topic)).map(TopicImage::id))
                .distinct()
                .toList();
    }

    private Stream<TopicImage> grown(Set<Uuid> topics) {
        return QueueSubscriptions.grownTopics(image, group).stream()
                .filter(topic -> (topics.isEmpty() || topics.contains(topic.id()))
                        && topic.shardIds().contains(shardId));
    }

    /** Uses a survey, which the census takes regularly, to bring backlogs without a worker under the retention checks. */
    public void watchBacklogs(Uuid topicId, TopicIo.Survey survey) {
        core.wideTopics().ifPresent(group, topicId, topic -> topic.watchBacklogs(survey));
    }

    /** Adds wide topics to a listing, given surveys with the log start offsets. */
    public void list(List<Map.Entry<Uuid, TopicIo.Survey>> surveys, Listing listing) {
        boolean large = surveys.stream()
                        .flatMap(one -> image.topic(one.getKey()).stream())
                        .mapToLong(TopicImage::partitionCount)
                        .sum()
                > MAX_LISTED;
        surveys.forEach(
                one -> image.topic(one.getKey()).ifPresent(topic -> list(topic, one.getValue(), large, listing)));
    }

    private void list(TopicImage topic, TopicIo.Survey survey, boolean large, Listing listing) {
        WideTopic wide = core.wideTopics().find(group, topic.id());
        int firstAdded = QueueSubscriptions.firstAdded(image, group, topic);
        IntToLongFunction cursors = partition -> WideTopics.isOriginal(topic, partition) && isUnloaded(topic, partition)
                ? Math.max(
                        wide == null ? WideTopic.UNKNOWN : wide.cursor(partition),
                        partition >= firstAdded ? 0 : WideTopic.UNKNOWN)
                : WideTopic.UNKNOWN;
        PartitionBits unread = addUnread(
                topic,
                survey,
                cursors,
                wide == null ? partition -> "" : wide::problem,
                large ? MAX_LISTED / topic.shardIds().size() : Integer.MAX_VALUE,
                listing);
        // One idle partition shows that the group reads a large topic.
        IntStream.range(0, Math.min(MAX_LISTED, topic.partitionCount()))
                .filter(partition -> cursors.applyAsLong(partition) != WideTopic.UNKNOWN && !unread.contains(partition))
                .limit(large ? 1 : MAX_LISTED)
                .forEach(partition ->
                        listing.complete().add(status(topic, partition, cursors.applyAsLong(partition), 0, "")));
    }

    /** Adds the partitions with a backlog, and returns them. Beyond the limit, one entry has the sum of the rest. */
    private PartitionBits addUnread(
            TopicImage topic,
            TopicIo.Survey survey,
            IntToLongFunction cursors,
            IntFunction<String> problems,
            int limit,
            Listing listing) {

        PartitionBits unread = new PartitionBits();
        long restBacklog = 0;
        long restLost = 0;
        int last = -1;
        for (int i = 0; i < survey.size(); i++) {
            int partition = survey.partition(i);
            long cursor = cursors.applyAsLong(partition);
            if (cursor == WideTopic.UNKNOWN || cursor >= survey.endOffset(i)) {
                continue;
            }
            unread.add(partition);
            if (listing.unread().size() < limit) {
                listing.unread().add(summary(topic, partition, cursor, problems.apply(partition)));
            } else {
                restBacklog += survey.endOffset(i) - Math.max(cursor, survey.startOffset(i));
                restLost += Math.max(0, survey.startOffset(i) - cursor);
                last = partition;
            }
        }
        if (last >= 0) {
            listing.complete()
                    .add(status(
                            topic,
                            last,
                            cursors.applyAsLong(last),
                            restBacklog,
                            "Too many partitions have a backlog to list them all, so this entry includes the others of its shard."
                                    + (restLost == 0 ? "" : " " + RetentionCheck.describeLoss(restLost, false))));
        }
        return unread;
    }

    private boolean isUnloaded(TopicImage topic, int partition) {
        if (topic.shardOf(partition) != shardId) {
            return false;
        }
        ShareQueue queue = queues.find(new QueueId(group, topic.id(), topic.storedAs(partition)));
        return queue == null || !queue.isStarted();
    }

    private QueueSummary summary(TopicImage topic, int partition, long cursor, String problem) {
        return new QueueSummary(status(topic, partition, cursor, 0, problem), cursor, cursor, false, Optional.empty());
    }

    private QueueStatus status(TopicImage topic, int partition, long cursor, long backlog, String problem) {
        return new QueueStatus(
                new QueueId(group, topic.id(), partition), cursor, backlog, 0, 0, 0, -1, 0, 0, 0, List.of(), problem);
    }
}
