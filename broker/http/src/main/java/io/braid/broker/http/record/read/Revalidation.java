package io.braid.broker.http.record.read;

import io.braid.broker.http.Preconditions;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.Route;
import io.braid.controller.ErasureDecisions;
import io.braid.image.ClusterImage;
import io.braid.image.ErasureTarget;
import io.braid.image.Erasures;
import io.braid.image.TopicImage;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Prevents status 304 for a read that may have lost records. The ETag of a read is the version for the next write, so it
 * does not change when an erasure, a deletion or compaction removes earlier records. Thread-safe.
 */
public record Revalidation(Cluster cluster) {
    /** For more partitions, sending the records again is cheaper than the check. */
    private static final int MAX_PARTITIONS = 1_000;

    public Route guard(Route route) {
        return route.method().equals("GET") ? route.withHandler(call -> read(call, route.handler())) : route;
    }

    private CompletableFuture<Response> read(Call call, Route.Handler handler) {
        if (call.request().header(HttpHeaderNames.IF_NONE_MATCH).isEmpty()) {
            return handler.handle(call);
        }
        return handler.handle(call)
                .thenCompose(response -> cluster.withTopic(call, topic -> isIntact(call, topic))
                        .exceptionally(failure -> false)
                        .thenApply(intact -> intact ? response : Preconditions.withoutRevalidation(response)));
    }

    /** Returns whether the topic has never lost a record. Call it after the read. */
    private CompletableFuture<Boolean> isIntact(Call call, TopicImage topic) {
        ClusterImage image = cluster.image();
        Erasures erasures = image.erasures();
        Map<String, String> settings = image.settings(topic);
        boolean mayBeErased = erasures.lastVersion() > 0
                && (erasures.names(topic.name())
                        || erasures.all().size() - erasures.unfinished() >= ErasureDecisions.MAX_RECEIPTS
                        || Boolean.parseBoolean(settings.get(ErasureTarget.ACCEPTS_LETTERS)));
        if (mayBeErased
                || topic.isView()
                || topic.partitionCount() > MAX_PARTITIONS
                || settings.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "")
                        .contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            return CompletableFuture.completedFuture(false);
        }
        return new RecordSource(call.client(), topic)
                .offsets(IntStream.range(0, topic.partitionCount()).boxed().toList(), RecordSource.EARLIEST)
                .thenApply(starts -> starts.values().stream().allMatch(start -> start == 0));
    }
}
