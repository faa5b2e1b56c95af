package io.braid.client;

import io.braid.client.annotation.Internal;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.Failures;
import io.braid.client.network.Futures;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.braid.client.routing.TopicRoute;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyList;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.KeyReader;
import io.braid.protocol.keys.KeyResult;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;

/** Sends the requests of a read by key over a client's links. Owned by the client's event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
@Internal
public final class KeyReads implements KeyReader.Transport {
    /** Consecutive partitions are in different shards, so this many almost always show all leaders. */
    private static final int SAMPLED_PARTITIONS = 256;

    private final ClusterClient cluster;
    private final String topic;
    private final int partition;

    private KeyReads(ClusterClient cluster, String topic, int partition) {
        this.cluster = cluster;
        this.topic = topic;
        this.partition = partition;
    }

    /**
     * Reads by key, and then tracks the topic's metadata so that later reads go straight to its leaders. May be called on
     * any thread. The future completes on the event loop. It fails with the Kafka exception for a permanent error, or
     * with a TimeoutException that names the last retriable one. Cancelling it stops the retries.
     *
     * @param timeout the time after which no further request is sent
     */
    public static CompletableFuture<KeyResult> read(ClusterClient cluster, KeyQuery query, Duration timeout) {
        KeyReads reads = new KeyReads(cluster, query.topic(), query.partition());
        return reads.onLoop(() -> KeyReader.read(query, reads, timeout.toMillis(), true));
    }

    /** Like {@link #read}, for a page of keys. */
    public static CompletableFuture<KeyList> list(ClusterClient cluster, KeyListQuery query, Duration timeout) {
        KeyReads reads = new KeyReads(cluster, query.topic(), KeyQuery.ALL_PARTITIONS);
        return reads.onLoop(() -> KeyReader.list(query, reads, timeout.toMillis(), true));
    }

    private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> read) {
        return Futures.onLoop(cluster.eventLoop(), ClusterClient.CLOSED, result -> follow(read.get(), result));
    }

    private <T> void follow(CompletableFuture<T> read, CompletableFuture<T> result) {
        result.whenComplete((found, failure) -> read.cancel(false));
        read.whenComplete((found, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure instanceof KeyReadException known ? translate(known) : failure);
                return;
            }
            if (cluster.routing().topic(topic).isEmpty()) {
                cluster.use(topic);
            }
            result.complete(found);
        });
    }

    private ApiException translate(KeyReadException failure) {
        Errors error = failure.error();
        if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
            return new TopicAuthorizationException(failure.getMessage(), Set.of(topic));
        }
        ApiException known = error.exception(failure.getMessage());
        boolean wasRetried = known instanceof RetriableException
                && error != Errors.UNKNOWN_TOPIC_OR_PARTITION
                && error != Errors.CORRUPT_MESSAGE
                && error != KeyReadException.FOREIGN_POSITION;
        return wasRetried ? new TimeoutException("the read by key timed out: " + failure.getMessage(), known) : known;
    }

    @Override
    public List<Integer> guessLeaders(List<byte[]> keys) {
        RoutingTable table = cluster.routing();
        List<Integer> leaders = table.topic(topic)
                .map(route -> partitions(route, keys)
                        .filter(index -> index < route.partitionCount())
                        .map(index -> table.shardLeader(route, index))
                        .filter(leader -> leader != ShardTable.NONE)
                        .distinct()
                        .boxed()
                        .toList())
                .orElse(List.of());
        return leaders.isEmpty() ? List.of(KeyApis.ANY_BROKER) : leaders;
    }

    private IntStream partitions(TopicRoute route, List<byte[]> keys) {
        if (partition != KeyQuery.ALL_PARTITIONS) {
            return IntStream.of(partition);
        }
        KeyPlacement placement = route.keyPlacement();
        return placement.isHomeComplete() && !keys.isEmpty()
                ? keys.stream().mapToInt(placement::home)
                : IntStream.range(0, SAMPLED_PARTITIONS);
    }

    @Override
    public CompletableFuture<ReadKeysResponse> send(ReadKeysRequest request) {
        return cluster.ask(
                        nowNs -> cluster.keyLink(request.broker(), nowNs),
                        "the keys of topic " + topic,
                        link -> send(link, request))
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof TimeoutException unreachable
                        ? CompletableFuture.completedFuture(KeyReader.lost(unreachable.getMessage()))
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<ReadKeysResponse> send(BrokerLink link, ReadKeysRequest request) {
        if (!link.versions().speaks(KeyApis.READ_KEYS)) {
            throw new UnsupportedVersionException("the broker at " + link.node().host() + ":"
                    + link.node().port() + " does not support reads by key, which need Braid 0.5.0 or later");
        }
        return link.request(KeyApis.VERSION, request, ReadKeysResponse.class)
                .handle((response, failure) -> failure == null
                        ? response
                        : KeyReader.lost(
                                "broker " + link.node().id() + " did not respond: " + Failures.cause(failure)));
    }

    @Override
    public void schedule(long delayMs, Runnable task) {
        cluster.eventLoop().schedule(task, delayMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
