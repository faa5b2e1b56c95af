package io.braid.cli.catalog;

import io.braid.broker.operations.RequestSender;
import io.braid.broker.operations.TopicSums;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.connection.PageClient;
import io.braid.cli.console.Progress;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import java.util.List;
import java.util.function.Consumer;

/** Aggregates the usage of topics one range at a time, so that memory use does not grow with the topic count. */
public final class TopicUsage {
    private TopicUsage() {}

    /**
     * Passes the sums to {@code each} in prefix order, or none if no topic matches. Blocks.
     *
     * @param progress counts the topics
     */
    public static void forEach(PageClient pages, TopicSums query, Consumer<TopicSum> each, Progress progress) {
        List<RequestSender> brokers =
                pages.brokers().stream().map(pages::broker).toList();
        TopicSum open = TopicSum.none(""); // the sum in progress, which may continue in the next range
        PartitionCursor from = PartitionCursor.START;
        do {
            TopicSums.Range range = KafkaFutures.await(query.range(brokers, from, PartitionCursor.START));
            for (TopicSum sum : range.sums()) {
                boolean continues = sum.prefix().equals(open.prefix());
                if (!continues && open.topics() > 0) {
                    each.accept(open);
                }
                open = continues ? open.plus(sum) : sum;
                progress.add(sum.topics());
            }
            from = range.next();
        } while (!from.isStart());
        if (open.topics() > 0) {
            each.accept(open);
        }
    }
}
