package io.braid.broker.http.topic;

import io.braid.broker.handler.Futures;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.operations.TopicSums;
import io.braid.image.ClusterImage;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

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
            Client client, ClusterImage image, TopicSums query, PartitionCursor from, PartitionCursor end) {
        return Futures.all(Cluster.runningBrokers(image).stream()
                        .map(id -> query.page(client.optionalBroker(id), from, end))
                        .toList())
                .handle((pages, failure) -> failure == null
                                && pages.stream().allMatch(page -> page.next().isStart())
                        ? TopicSums.storedByPrefix(pages.stream().flatMap(page -> page.sums().stream()))
                        : Map.of());
    }

    /** Sums a single topic. */
    static CompletableFuture<Optional<TopicSum>> ofTopic(Client client, ClusterImage image, String name) {
        TopicSums query = new TopicSums(name, "", true);
        return byLevel(client, image, query, new PartitionCursor(name, 0), new PartitionCursor(name + '\0', 0))
                .thenApply(sums -> Optional.ofNullable(sums.get(name)));
    }
}
