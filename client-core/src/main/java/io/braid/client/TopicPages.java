package io.braid.client;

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
 * Descriptions of topics a page at a time (DescribeTopicPartitions, KIP-966): whoever asks needs the memory of a page, however many
 * topics and partitions there are. Stateless; methods are called on the event loop, and futures complete there.
 */
@Internal
public final class TopicPages {
    private static final short VERSION = 0;
    private static final int PROBE_PARTITIONS = 500;

    private TopicPages() {}

    /** Whether the broker gives pages; brokers of Kafka before 3.8 do not. */
    public static boolean offered(BrokerLink link) {
        return link.versions().speaks(ApiKeys.DESCRIBE_TOPIC_PARTITIONS.id);
    }

    /**
     * Asks for a page: topics in the order of their names, each with its partitions in their order.
     *
     * @param topics names of topics; none for all
     * @param fromTopic where the page begins, "" for the first; of {@code topics}, if there are some
     * @param fromPartition in that topic; from behind its last one nothing of it comes
     * @param maxPartitions in the page; the broker may give fewer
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

    /** How many partitions a topic has; empty when it does not exist, and fails with an ApiException when it may not be seen. */
    static CompletableFuture<OptionalInt> partitionCount(BrokerLink link, String topic, Duration timeout) {
        return partitionCount(link, topic, 0, Integer.MAX_VALUE, timeout);
    }

    /**
     * Looks for the end by a few small pages, first ever further on, then between.
     *
     * @param there the topic has this many partitions at least
     * @param most and this many at most; {@link Integer#MAX_VALUE} while that is not known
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
