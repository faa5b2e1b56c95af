package io.braid.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.image.TopicImage;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.LocateOffsetsResponse;
import io.braid.protocol.scan.PartitionOffset;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Scans one topic with raw requests, and reads it with Fetch for comparison. */
public final class RawScanner implements AutoCloseable {
    /** Longer than any test, so that only an event ends the wait. */
    public static final int FOREVER_MS = 300_000;

    /** A scanned batch, whose {@code firstOffset} is the first offset that has not been deleted. */
    public record Batch(int partition, long firstOffset, long lastOffset, int crc, ScannedBatches.Kind kind) {}

    private static final ApiCatalog CATALOG =
            ScanApis.addTo(ApiCatalog.builder()).build();

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ProtocolClient client;
    private final int port;
    private final TopicImage topic;

    // The fields of the next request. Responses update the positions and the digest.
    public RangeSet partitions;
    public List<ShardPosition> positions;
    public long movedDigest;
    public int maxBytes = 1 << 20;
    public int minBytes = 1;
    public boolean readCommitted;

    public RangeSet moved = RangeSet.EMPTY;

    public RawScanner(TestNode node, String name) {
        port = node.port();
        client = ProtocolClient.connect("127.0.0.1", port, CATALOG, loops).join();
        topic = new TestMoves(node).image().topic(name).orElseThrow();
        partitions = RangeSet.range(0, topic.partitionCount());
        rewind();
    }

    public List<Integer> shards() {
        return IntStream.range(0, topic.partitionCount())
                .map(topic::shardOf)
                .distinct()
                .boxed()
                .toList();
    }

    public void rewind() {
        positions = shards().stream().map(ShardPosition::start).toList();
    }

    public ScanFetchRequest.Selection selection() {
        return new ScanFetchRequest.Selection(topic.id(), partitions, movedDigest, positions);
    }

    public CompletableFuture<ScanFetchResponse> send(int maxWaitMs) {
        return send(maxWaitMs, List.of(selection()));
    }

    public CompletableFuture<ScanFetchResponse> send(int maxWaitMs, List<ScanFetchRequest.Selection> selections) {
        return call(new ScanFetchRequest(maxWaitMs, minBytes, maxBytes, readCommitted, selections))
                .thenApply(ScanFetchResponse.class::cast);
    }

    /** Returns the first shard of a response that must not wait. */
    public ScanFetchResponse.Shard firstShard() {
        return send(FOREVER_MS).join().results().get(0).shards().get(0);
    }

    /** Retries as a client does, because a background merge can replace a segment during the request. */
    public LocateOffsetsResponse locate(boolean othersAtEnd, PartitionOffset... offsets) {
        LocateOffsetsRequest request = new LocateOffsetsRequest(
                topic.id(), partitions, shards(), List.of(offsets), othersAtEnd, readCommitted);
        return Waits.await("LocateOffsets needs no retry")
                .until(
                        () -> (LocateOffsetsResponse) call(request).join(),
                        response -> response.error() != Errors.OFFSET_NOT_AVAILABLE);
    }

    public CompletableFuture<ApiMessage> call(ApiMessage request) {
        return client.send(request.apiKey(), ScanApis.VERSION, request, Duration.ofMinutes(2));
    }

    /** Advances past a response, and returns its batches. */
    public List<Batch> accept(ScanFetchResponse response) {
        assertThat(response.error()).isEqualTo(Errors.NONE);
        ScanFetchResponse.Result result = response.results().get(0);
        assertThat(result.error()).isEqualTo(Errors.NONE);
        moved = result.movedDigest() == movedDigest ? moved : result.moved();
        movedDigest = result.movedDigest();
        positions = result.shards().stream().map(ScanFetchResponse.Shard::next).toList();
        List<Batch> found = new ArrayList<>();
        int bytes = 0;
        for (ScanFetchResponse.Shard shard : result.shards()) {
            assertThat(shard.error()).isIn(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(shard.truncated()).isFalse();
            bytes += shard.batches().sizeInBytes();
            shard.batches().forEach((partition, kind, firstOffset, batch) -> {
                assertThat(kind == ScannedBatches.Kind.UNSTABLE || BatchHeader.verifyCrc(batch, 0, batch.remaining()))
                        .isTrue();
                found.add(new Batch(
                        partition, firstOffset, BatchHeader.lastOffset(batch, 0), BatchHeader.crc(batch, 0), kind));
            });
        }
        assertThat(bytes <= maxBytes || found.size() == 1)
                .as("%d bytes fit", bytes)
                .isTrue();
        return found;
    }

    /** Scans to the end of every shard, and returns each partition's batches in the order of their arrival. */
    public List<Batch> catchUp() {
        List<Batch> found = new ArrayList<>();
        Waits.await("the scan reaches the end")
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    ScanFetchResponse response = send(5).join();
                    found.addAll(accept(response));
                    return response.results().get(0).shards().stream()
                            .allMatch(shard ->
                                    shard.error() == Errors.NONE && shard.next().offset() >= shard.endOffset());
                });
        found.sort(Comparator.comparingInt(Batch::partition));
        return found;
    }

    /** Returns all batches of the selected partitions that have not moved, according to Fetch. */
    public List<Batch> fetchAll() throws IOException {
        List<Batch> found = new ArrayList<>();
        try (RawConnection connection = new RawConnection(port)) {
            for (int partition : partitions.minus(moved).stream().toArray()) {
                long offset = logStart(connection, partition);
                FetchResponseData.PartitionData data;
                do {
                    data = fetch(connection, partition, offset);
                    for (var batch : FetchResponse.recordsOrFail(data).batches()) {
                        found.add(new Batch(
                                partition,
                                Math.max(offset, batch.baseOffset()),
                                batch.lastOffset(),
                                (int) batch.checksum(),
                                ScannedBatches.Kind.READABLE));
                        offset = batch.nextOffset();
                    }
                } while (offset < data.highWatermark());
            }
        }
        return found;
    }

    private long logStart(RawConnection connection, int partition) throws IOException {
        var earliest = new ListOffsetsRequestData.ListOffsetsPartition()
                .setPartitionIndex(partition)
                .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP);
        var ofTopic = new ListOffsetsRequestData.ListOffsetsTopic()
                .setName(topic.name())
                .setPartitions(List.of(earliest));
        ListOffsetsResponseData response = connection.call(
                ApiKeys.LIST_OFFSETS,
                7,
                new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(ofTopic)));
        return response.topics().get(0).partitions().get(0).offset();
    }

    private FetchResponseData.PartitionData fetch(RawConnection connection, int partition, long offset)
            throws IOException {
        var from = new FetchRequestData.FetchPartition()
                .setPartition(partition)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1 << 20);
        var ofTopic = new FetchRequestData.FetchTopic().setTopic(topic.name()).setPartitions(List.of(from));
        FetchResponseData response =
                connection.call(ApiKeys.FETCH, 12, new FetchRequestData().setTopics(List.of(ofTopic)));
        return response.responses().get(0).partitions().get(0);
    }

    @Override
    public void close() {
        client.close();
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
