package io.braid.cli.topics;

import io.braid.cli.connection.PageClient;
import io.braid.cli.console.Progress;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.TopicPlace;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sums over topics whose names begin alike, put together from what each broker stores: a stretch of topics at a time, so that memory
 * does not grow with them. Used by one thread; methods block.
 */
final class TopicUsage {
    private final PageClient pages;
    private final String prefix;
    private final String separator;
    private final boolean stored;
    private TopicSum open = TopicSum.none(""); // may go on in the next stretch

    /**
     * Says what to sum up.
     *
     * @param separator one sum for each text behind the prefix that ends with it; "" for one sum of all
     * @param stored whether records and bytes are wanted too
     */
    TopicUsage(PageClient pages, String prefix, String separator, boolean stored) {
        this.pages = pages;
        this.prefix = prefix;
        this.separator = separator;
        this.stored = stored;
    }

    /**
     * Tells the sums in the order of their prefixes; none when there is no topic.
     *
     * @param progress hears of topics
     */
    void forEach(Consumer<TopicSum> each, Progress progress) {
        List<Integer> brokers = pages.brokers();
        TopicPlace from = TopicPlace.START;
        do {
            TopicSumsResponse first = ask(brokers.get(0), from, TopicPlace.START);
            TreeMap<String, TopicSum> sums = new TreeMap<>();
            first.sums().forEach(sum -> sums.put(sum.prefix(), sum));
            if (stored) {
                for (int broker : brokers.subList(1, brokers.size())) {
                    addStored(broker, from, first.next(), sums);
                }
            }
            for (TopicSum sum : sums.values()) {
                tell(sum, each);
                progress.add(sum.topics());
            }
            from = first.next();
        } while (!from.isStart());
        if (open.topics() > 0) {
            each.accept(open);
        }
    }

    private TopicSumsResponse ask(int broker, TopicPlace from, TopicPlace end) {
        return pages.page(
                broker,
                PageApis.TOPIC_SUMS,
                new TopicSumsRequest(prefix, separator, stored, from, end),
                TopicSumsResponse.class);
    }

    /** What another broker stores of the same stretch. Topics and partitions were counted by the first one. */
    private void addStored(int broker, TopicPlace from, TopicPlace end, Map<String, TopicSum> sums) {
        TopicPlace next = from;
        do {
            TopicSumsResponse page = ask(broker, next, end);
            for (TopicSum sum : page.sums()) {
                TopicSum there = new TopicSum(sum.prefix(), 0, 0, sum.records(), sum.bytes(), sum.written());
                sums.merge(sum.prefix(), there, TopicSum::plus);
            }
            next = page.next();
        } while (!next.isStart() && (end.isStart() || next.compareTo(end) < 0));
    }

    private void tell(TopicSum sum, Consumer<TopicSum> each) {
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
