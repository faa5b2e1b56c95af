package io.braid.broker.operations;

import io.braid.broker.handler.Futures;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sums the topics with a prefix. A broker knows the records and bytes of only the partitions that it leads.
 *
 * @param separator groups topics by the name component after the prefix; "" for a single total
 * @param stored whether to include record and byte counts
 */
public record TopicSums(String prefix, String separator, boolean stored) {
    /** The sums of a range in prefix order, and the start of the next range, or {@link PartitionCursor#START}. */
    public record Range(Collection<TopicSum> sums, PartitionCursor next) {}

    /**
     * Sums as many partitions as the first broker covers in one page, and adds the other brokers' records and bytes.
     *
     * @param end the exclusive limit, or {@link PartitionCursor#START} for none
     */
    public CompletableFuture<Range> range(List<RequestSender> brokers, PartitionCursor from, PartitionCursor end) {
        return page(brokers.get(0), from, end).thenCompose(first -> {
            PartitionCursor covered = first.next().isStart() ? end : first.next();
            List<RequestSender> others = stored ? brokers.subList(1, brokers.size()) : List.of();
            return Futures.concat(others.stream()
                            .map(broker -> pages(broker, from, covered))
                            .toList())
                    .thenApply(elsewhere -> {
                        Map<String, TopicSum> sums = storedByPrefix(elsewhere.stream());
                        first.sums().forEach(sum -> sums.merge(sum.prefix(), sum, TopicSum::plus));
                        return new Range(sums.values(), first.next());
                    });
        });
    }

    public CompletableFuture<TopicSumsResponse> page(RequestSender broker, PartitionCursor from, PartitionCursor end) {
        return broker.page(new TopicSumsRequest(prefix, separator, stored, from, end), TopicSumsResponse.class);
    }

    private CompletableFuture<List<TopicSum>> pages(RequestSender broker, PartitionCursor from, PartitionCursor end) {
        return page(broker, from, end).thenCompose(page -> {
            CompletableFuture<List<TopicSum>> sums = CompletableFuture.completedFuture(page.sums());
            boolean more =
                    !page.next().isStart() && (end.isStart() || page.next().compareTo(end) < 0);
            return more ? Futures.concat(List.of(sums, pages(broker, page.next(), end))) : sums;
        });
    }

    /** Adds up records and bytes, but not the topic and partition counts, which every broker repeats. */
    public static Map<String, TopicSum> storedByPrefix(Stream<TopicSum> sums) {
        return sums.map(sum -> new TopicSum(sum.prefix(), 0, 0, sum.records(), sum.bytes(), sum.written()))
                .collect(Collectors.toMap(TopicSum::prefix, sum -> sum, TopicSum::plus, TreeMap::new));
    }
}
