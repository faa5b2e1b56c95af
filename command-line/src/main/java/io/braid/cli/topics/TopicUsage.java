package io.braid.cli.topics;

import io.braid.cli.connection.PageClient;
import io.braid.cli.console.Progress;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Aggregates the usage of topics by name prefix from the data of each broker. Processes one range of topics at a time,
 * so memory use does not grow with the topic count. Confined to one thread; methods block.
 */
final class TopicUsage {
    private final PageClient pages;
    private final String prefix;
    private final String separator;
    private final boolean stored;
    private TopicSum open = TopicSum.none(""); // the sum in progress, which may continue in the next range

    /**
     * Creates an aggregation.
     *
     * @param separator groups topics by the name component after the prefix that ends with this separator; "" for a
     *     single total
     * @param stored whether to include record and byte counts
     */
    TopicUsage(PageClient pages, String prefix, String separator, boolean stored) {
        this.pages = pages;
        this.prefix = prefix;
        this.separator = separator;
        this.stored = stored;
    }

    /**
     * Passes the sums to {@code each} in prefix order, or none if no topic matches.
     *
     * @param progress counts the topics
     */
    void forEach(Consumer<TopicSum> each, Progress progress) {
        List<Integer> brokers = pages.brokers();
        PartitionCursor from = PartitionCursor.START;
        do {
            TopicSumsResponse first = request(brokers.get(0), from, PartitionCursor.START);
            TreeMap<String, TopicSum> sums = new TreeMap<>();
            first.sums().forEach(sum -> sums.put(sum.prefix(), sum));
            if (stored) {
                for (int broker : brokers.subList(1, brokers.size())) {
                    addStored(broker, from, first.next(), sums);
                }
            }
            for (TopicSum sum : sums.values()) {
                accumulate(sum, each);
                progress.add(sum.topics());
            }
            from = first.next();
        } while (!from.isStart());
        if (open.topics() > 0) {
            each.accept(open);
        }
    }

    private TopicSumsResponse request(int broker, PartitionCursor from, PartitionCursor end) {
        return pages.page(
                broker,
                PageApis.TOPIC_SUMS,
                new TopicSumsRequest(prefix, separator, stored, from, end),
                TopicSumsResponse.class);
    }

    /**
     * Adds the records and bytes that another broker stores for the same range. The first broker has already counted
     * the topics and partitions.
     */
    private void addStored(int broker, PartitionCursor from, PartitionCursor end, Map<String, TopicSum> sums) {
        PartitionCursor next = from;
        do {
            TopicSumsResponse page = request(broker, next, end);
            for (TopicSum sum : page.sums()) {
                TopicSum there = new TopicSum(sum.prefix(), 0, 0, sum.records(), sum.bytes(), sum.written());
                sums.merge(sum.prefix(), there, TopicSum::plus);
            }
            next = page.next();
        } while (!next.isStart() && (end.isStart() || next.compareTo(end) < 0));
    }

    private void accumulate(TopicSum sum, Consumer<TopicSum> each) {
        if (sum.prefix().equals(open.prefix())) {
            open = open.plus(sum);
            return;
        }
        if (open.topics() > 0) {
            each.accept(open);
        }
        open = sum;
    }
}
