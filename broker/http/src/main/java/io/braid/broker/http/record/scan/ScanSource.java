package io.braid.broker.http.record.scan;

import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.RecordQuery;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ShardPosition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Sends the requests of a scan to the leaders of a topic's shards, on behalf of the caller. Thread-safe. */
public final class ScanSource {
    /** The backoff after a retriable error, and between checks of an open transaction. */
    static final int RETRY_MS = 250;

    private final Client client;
    private final Cluster cluster;
    private final RecordSource partitions;
    private final RangeSet selection;
    private final List<Integer> shards;

    public ScanSource(Client client, Cluster cluster, TopicImage topic, RangeSet selection) {
        this.client = client;
        this.cluster = cluster;
        this.partitions = new RecordSource(client, topic);
        this.selection = selection;
        this.shards = topic.withRelocations(Relocations.NONE).shardIds().stream()
                .filter(shard -> !cluster.image().wasRemoved(shard))
                .toList();
        if (!topic.storesUserRecords()) {
            throw unsupported("it is a view or an internal topic");
        }
        if (shards.isEmpty() || shards.size() > RecordQuery.MAX_PARTITIONS) {
            throw unsupported(
                    shards.isEmpty() ? "all its partitions have moved" : "it has too many shards for a cursor");
        }
    }

    /** Returns the shards of the partitions that have never moved. */
    List<Integer> shards() {
        return shards;
    }

    /** Returns the selected partitions that currently exist. */
    RangeSet selected() {
        return selection.intersect(RangeSet.range(
                0, cluster.image().topic(topic().id()).orElse(topic()).partitionCount()));
    }

    /** Returns the source for requests that name partitions. */
    RecordSource partitions() {
        return partitions;
    }

    TopicImage topic() {
        return partitions.topic();
    }

    Client client() {
        return client;
    }

    /** Groups items by the leader of their shard, which may be {@link ShardImage#NO_LEADER}. */
    <T> Map<Integer, List<T>> byLeader(Stream<T> items, ToIntFunction<T> shard) {
        ClusterImage image = cluster.image();
        return items.collect(Collectors.groupingBy(item ->
                image.shard(shard.applyAsInt(item)).map(ShardImage::leader).orElse(ShardImage.NO_LEADER)));
    }

    /** Scans shards of one leader with {@code read_committed}. The caller must check the error of each shard. */
    CompletableFuture<ScanFetchResponse.Result> scan(
            int leader, List<ShardPosition> positions, long movedDigest, int maxBytes, int maxWaitMs) {
        var selected = new ScanFetchRequest.Selection(topic().id(), selected(), movedDigest, positions);
        // Without a minimum size, the leader waits only for downloads from the object store.
        var request = new ScanFetchRequest(
                Math.max(maxWaitMs, RETRY_MS), maxWaitMs == 0 ? 0 : 1, maxBytes, true, List.of(selected));
        return send(leader, request, ScanFetchResponse.class).thenApply(response -> {
            check(response.error());
            check(response.results().get(0).error());
            if (!selected.partitions().equals(selected())) {
                throw failure(Errors.OFFSET_NOT_AVAILABLE); // the scan may have passed records of new partitions
            }
            return response.results().get(0);
        });
    }

    /** Locates offsets in shards of one leader. Partitions without an offset start at their last stable offset. */
    CompletableFuture<LocateOffsetsResponse> locate(
            int leader, List<Integer> shards, RangeSet wanted, List<PartitionOffset> offsets) {
        var request = new LocateOffsetsRequest(topic().id(), wanted, shards, offsets, true, true);
        return send(leader, request, LocateOffsetsResponse.class).thenApply(response -> {
            check(response.error());
            return response;
        });
    }

    private <R extends ApiMessage> CompletableFuture<R> send(int leader, ApiMessage request, Class<R> type) {
        return cluster.image().broker(leader).isEmpty()
                ? CompletableFuture.failedFuture(failure(Errors.LEADER_NOT_AVAILABLE))
                : client.broker(leader).request(request, ScanApis.VERSION, type);
    }

    void check(Errors error) {
        if (error != Errors.NONE) {
            throw failure(error);
        }
    }

    HttpError failure(Errors error) {
        if (error == Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT) {
            return unsupported("its records can only be fetched by partition");
        }
        boolean lagging = (error == Errors.UNKNOWN_TOPIC_ID || error == Errors.UNKNOWN_TOPIC_OR_PARTITION)
                && cluster.image().topic(topic().id()).isPresent();
        Errors reported = lagging ? Errors.LEADER_NOT_AVAILABLE : error;
        return HttpError.of(reported, "cannot read topic " + topic().name() + ": " + reported.message());
    }

    private HttpError unsupported(String reason) {
        return HttpError.invalid(
                "cannot scan topic " + topic().name() + ", because " + reason + "; " + RecordQuery.SELECT_FEWER);
    }

    static boolean isRetriable(Throwable failure) {
        return Errors.maybeUnwrapException(failure) instanceof HttpError error && error.isRetriable();
    }
}
