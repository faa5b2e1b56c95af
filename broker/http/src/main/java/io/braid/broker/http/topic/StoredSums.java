package io.braid.broker.http.topic;

import io.braid.broker.http.api.Client;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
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
     * Groups the topics in a range by the name component after the prefix, and sums the records and bytes of each
     * group. The topic and partition counts in the result are 0.
     *
     * @return an empty map if there are too many partitions or a broker does not respond
     */
    static CompletableFuture<Map<String, TopicSum>> byLevel(
            Client client,
            ClusterImage image,
            String prefix,
            String separator,
            PartitionCursor from,
            PartitionCursor end) {
        TopicSumsRequest request = new TopicSumsRequest(prefix, separator, true, from, end);
        List<CompletableFuture<Optional<TopicSumsResponse>>> responses = new ArrayList<>();
        for (BrokerImage broker : image.brokers()) {
            if (!broker.fenced()) {
                responses.add(client.requestFromBroker(broker.id(), request, PageApis.VERSION, TopicSumsResponse.class)
                        .handle((response, failure) ->
                                Optional.ofNullable(response).filter(StoredSums::isComplete)));
            }
        }
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    Map<String, TopicSum> sums = new HashMap<>();
                    for (CompletableFuture<Optional<TopicSumsResponse>> response : responses) {
                        if (response.join().isEmpty()) {
                            return Map.of();
                        }
                        for (TopicSum sum : response.join().get().sums()) {
                            TopicSum there =
                                    new TopicSum(sum.prefix(), 0, 0, sum.records(), sum.bytes(), sum.written());
                            sums.merge(sum.prefix(), there, TopicSum::plus);
                        }
                    }
                    return sums;
                });
    }

    private static boolean isComplete(TopicSumsResponse response) {
        return response.error() == Errors.NONE && response.next().isStart();
    }

    /** Sums a single topic. */
    static CompletableFuture<Optional<TopicSum>> ofTopic(Client client, ClusterImage image, String name) {
        return byLevel(client, image, name, "", new PartitionCursor(name, 0), new PartitionCursor(name + '\0', 0))
                .thenApply(sums -> Optional.ofNullable(sums.get(name)));
    }
}
