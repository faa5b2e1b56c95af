package io.braid.broker.mirror.fetch;

import io.braid.broker.peer.UnsettledCopiesRequest;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** The promotions that wait to learn which partitions a fetcher has not settled. Owned by the link's thread. */
final class ActiveQueries {
    private record Query(
            UnsettledCopiesRequest request, long askedMs, CompletableFuture<List<TopicPartition>> response) {}

    private final List<Query> waiting = new ArrayList<>();

    /** Adds a query, which waits until its caller times the response out. */
    void add(UnsettledCopiesRequest request, CompletableFuture<List<TopicPartition>> response, long nowMs) {
        waiting.add(new Query(request, nowMs, response));
    }

    void respond(ClusterImage image, ActiveSet active, FetchCandidates candidates) {
        for (Query query : waiting) {
            UnsettledCopiesRequest request = query.request();
            if (!request.confirm()
                    || (image.version() >= request.imageVersion() && candidates.confirmedAfter(query.askedMs()))) {
                query.response()
                        .complete(active.all().stream()
                                .map(partition -> partition.name)
                                .filter(name -> request.scope().contains(name.topic()))
                                .toList());
            }
        }
        waiting.removeIf(query -> query.response().isDone());
    }
}
