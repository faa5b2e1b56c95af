package io.braid.broker.http.topic;

import io.braid.broker.http.api.Client;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.TopicPlace;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Sums the records and bytes of a range of topics across the leaders of their partitions. Stateless. */
final class StoredSums {
    /** The limit for partitions that a broker scans for one response. */
    static final int MAX_PARTITIONS = 20_000;

    private StoredSums() {}

    /**
     * Groups the topics in a range by the name component after the prefix, and sums each group. Topics and partitions
     * are not counted.
     *
     * @return an empty map if there are too many partitions or a broker does not respond
     */
    static CompletableFuture<Map<String, TopicSum>> byLevel(
            Client client, ClusterImage image, String prefix, String separator, TopicPlace from, TopicPlace end) {
        TopicSumsRequest request = new TopicSumsRequest(prefix, separator, true, from, end);
        List<CompletableFuture<Optional<TopicSumsResponse>>> answers = new ArrayList<>();
        for (BrokerImage broker : image.brokers()) {
            if (!broker.fenced()) {
                answers.add(client.askBroker(broker.id(), request, PageApis.VERSION, TopicSumsResponse.class)
                        .handle((answer, failure) -> Optional.ofNullable(answer).filter(StoredSums::isWhole)));
            }
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    Map<String, TopicSum> sums = new HashMap<>();
                    for (CompletableFuture<Optional<TopicSumsResponse>> answer : answers) {
                        if (answer.join().isEmpty()) {
                            return Map.of();
                        }
                        for (TopicSum sum : answer.join().get().sums()) {
                            TopicSum there =
                                    new TopicSum(sum.prefix(), 0, 0, sum.records(), sum.bytes(), sum.written());
                            sums.merge(sum.prefix(), there, TopicSum::plus);
                        }
                    }
                    return sums;
                });
    }

    private static boolean isWhole(TopicSumsResponse answer) {
        return answer.error() == Errors.NONE && answer.next().isStart();
    }

    /** Sums a single topic. */
    static CompletableFuture<Optional<TopicSum>> ofTopic(Client client, ClusterImage image, String name) {
        return byLevel(client, image, name, "", new TopicPlace(name, 0), new TopicPlace(name + '\0', 0))
                .thenApply(sums -> Optional.ofNullable(sums.get(name)));
    }
}
