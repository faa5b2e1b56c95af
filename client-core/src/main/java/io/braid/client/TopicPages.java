package io.braid.client;

import io.braid.client.annotation.Internal;
import io.braid.client.network.BrokerLink;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Describes topics one page at a time (DescribeTopicPartitions, KIP-966), so memory use does not depend on the number
 * of topics and partitions. Stateless; methods are called, and futures complete, on the event loop.
 */
@Internal
public final class TopicPages {
    private static final short VERSION = 0;
    private static final int PROBE_PARTITIONS = 500;

    private TopicPages() {}

    /** Returns whether the broker supports paging. Kafka before 3.8 does not. */
    public static boolean offered(BrokerLink link) {
        return link.versions().speaks(ApiKeys.DESCRIBE_TOPIC_PARTITIONS.id);
    }

    /**
     * Requests one page, ordered by topic name and then by partition.
     *
     * @param topics the topic names, or empty for all topics
     * @param fromTopic the topic at which the page starts, or the empty string for the first; must be in
     *     {@code topics} if any are given
     * @param fromPartition the first partition of that topic; if it is past the last one, no partitions of the
     *     topic are returned
     * @param maxPartitions the maximum number of partitions in the page; the broker may return fewer
     */
    public static CompletableFuture<DescribeTopicPartitionsResponseData> page(
            BrokerLink link,
            Collection<String> topics,
            String fromTopic,
            int fromPartition,
            int maxPartitions,
            Duration timeout) {
        DescribeTopicPartitionsRequestData request =
                new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(maxPartitions);
        topics.forEach(name -> request.topics().add(new TopicRequest().setName(name)));
        if (!fromTopic.isEmpty()) {
            request.setCursor(new DescribeTopicPartitionsRequestData.Cursor()
                    .setTopicName(fromTopic)
                    .setPartitionIndex(fromPartition));
        }
        return link.send(ApiKeys.DESCRIBE_TOPIC_PARTITIONS.id, VERSION, request, timeout)
                .thenApply(DescribeTopicPartitionsResponseData.class::cast);
    }

    /**
     * Fetches a topic's partition count, which is empty if the topic does not exist. Fails with an ApiException if
     * access is denied.
     */
    static CompletableFuture<OptionalInt> partitionCount(BrokerLink link, String topic, Duration timeout) {
        return partitionCount(link, topic, 0, Integer.MAX_VALUE, timeout);
    }

    /**
     * Finds the partition count with a few small pages, by exponential and then binary search.
     *
     * @param there a lower bound of the count
     * @param most an upper bound, or {@link Integer#MAX_VALUE} if none is known
     */
    private static CompletableFuture<OptionalInt> partitionCount(
            BrokerLink link, String topic, int there, int most, Duration timeout) {
        int probe = most == Integer.MAX_VALUE ? (int) Math.min(2L * there, most - 1) : there + (most - there) / 2;
        return page(link, List.of(topic), topic, probe, PROBE_PARTITIONS, timeout)
                .thenCompose(page -> {
                    DescribeTopicPartitionsResponseTopic found =
                            page.topics().iterator().next();
                    Errors error = Errors.forCode(found.errorCode());
                    if (error == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                        return CompletableFuture.completedFuture(OptionalInt.empty());
                    }
                    error.maybeThrow();
                    int end = probe + found.partitions().size();
                    if (page.nextCursor() != null) {
                        return partitionCount(link, topic, end, most, timeout);
                    }
                    return end > probe || probe == there
                            ? CompletableFuture.completedFuture(OptionalInt.of(end))
                            : partitionCount(link, topic, there, probe, timeout);
                });
    }
}
