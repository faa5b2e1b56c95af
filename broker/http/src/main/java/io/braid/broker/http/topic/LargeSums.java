package io.braid.broker.http.topic;

import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Computes the record and byte totals of topics and prefixes with very many partitions. That takes longer than a
 * request may last, so the totals are computed on demand in the background, one range of partitions at a time with
 * pauses in between, and then cached. The first request receives no total. Thread-safe.
 */
final class LargeSums {
    private static final long FRESH_NS = TimeUnit.MINUTES.toNanos(2);
    private static final long PAUSE_MS = 50;
    private static final int MAX_KEPT = 200;

    /**
     * Identifies a total.
     *
     * @param prefix the topic name prefix
     * @param end the exclusive end of the range, or {@link PartitionCursor#START} for no limit
     * @param topicId the id of a single topic, so that a later topic with the same name does not inherit its total;
     *     zero for a prefix
     * @param viewer the user and address whose permissions select the topics of a prefix; empty for a single topic
     */
    private record Key(String prefix, PartitionCursor from, PartitionCursor end, Uuid topicId, String viewer) {}

    private record CachedSum(TopicSum sum, long atNs) {}

    private final Cluster cluster;
    private final Map<Key, CachedSum> known = new LinkedHashMap<>(16, 0.75f, true) { // guarded by this, as is busy
                private static final long serialVersionUID = 1L;

                @Override
                protected boolean removeEldestEntry(Map.Entry<Key, CachedSum> eldest) {
                    return size() > MAX_KEPT;
                }
            };
    private boolean busy;

    LargeSums(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the cached total of the topics with a prefix, counting only those that the client may see. */
    Optional<TopicSum> below(Client client, String prefix) {
        String viewer = client.caller().principal() + "@"
                + client.caller().remoteAddress().getAddress();
        return of(client, new Key(prefix, PartitionCursor.START, PartitionCursor.START, Uuid.ZERO_UUID, viewer));
    }

    Optional<TopicSum> ofTopic(Client client, String name) {
        Uuid topicId = cluster.image().topic(name).map(TopicImage::id).orElse(Uuid.ZERO_UUID);
        return of(
                client, new Key(name, new PartitionCursor(name, 0), new PartitionCursor(name + '\0', 0), topicId, ""));
    }

    private synchronized Optional<TopicSum> of(Client client, Key subject) {
        CachedSum last = known.get(subject);
        if (!busy && (last == null || System.nanoTime() - last.atNs() > FRESH_NS)) {
            busy = true;
            Client own = client.fork();
            var unused = add(own, subject, subject.from(), TopicSum.none(subject.prefix()))
                    .whenComplete((sum, failure) -> {
                        own.close();
                        finish(subject, Optional.ofNullable(sum));
                    });
        }
        return Optional.ofNullable(last).map(CachedSum::sum);
    }

    private synchronized void finish(Key subject, Optional<TopicSum> sum) {
        busy = false;
        sum.ifPresent(found -> known.put(subject, new CachedSum(found, System.nanoTime())));
    }

    private CompletableFuture<TopicSum> add(Client client, Key subject, PartitionCursor from, TopicSum before) {
        return page(client, cluster.nodeId(), subject, from, subject.end()).thenCompose(here -> {
            PartitionCursor next = here.next();
            return others(client, subject, from, next.isStart() ? subject.end() : next)
                    .thenCompose(stored -> {
                        TopicSum sum = here.sums().stream()
                                .reduce(before, TopicSum::plus)
                                .plus(stored);
                        return next.isStart()
                                ? CompletableFuture.completedFuture(sum)
                                : CompletableFuture.completedFuture(sum)
                                        .thenComposeAsync(
                                                so -> add(client, subject, next, so),
                                                CompletableFuture.delayedExecutor(PAUSE_MS, TimeUnit.MILLISECONDS));
                    });
        });
    }

    /** Sums the records and bytes that other brokers store in a range, but not their topic or partition counts. */
    private CompletableFuture<TopicSum> others(Client client, Key subject, PartitionCursor from, PartitionCursor end) {
        ClusterImage image = cluster.image();
        List<CompletableFuture<TopicSumsResponse>> responses = new ArrayList<>();
        for (BrokerImage broker : image.brokers()) {
            if (!broker.fenced() && broker.id() != cluster.nodeId()) {
                responses.add(page(client, broker.id(), subject, from, end));
            }
        }
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(done -> {
                    TopicSum stored = TopicSum.none(subject.prefix());
                    for (CompletableFuture<TopicSumsResponse> response : responses) {
                        for (TopicSum sum : response.join().sums()) {
                            stored = stored.plus(
                                    new TopicSum(sum.prefix(), 0, 0, sum.records(), sum.bytes(), sum.written()));
                        }
                    }
                    return stored;
                });
    }

    private static CompletableFuture<TopicSumsResponse> page(
            Client client, int broker, Key subject, PartitionCursor from, PartitionCursor end) {
        return client.requestFromBroker(
                        broker,
                        new TopicSumsRequest(subject.prefix(), "", true, from, end),
                        PageApis.VERSION,
                        TopicSumsResponse.class)
                .thenApply(response -> {
                    if (response.error() != Errors.NONE) {
                        throw response.error().exception();
                    }
                    return response;
                });
    }
}
