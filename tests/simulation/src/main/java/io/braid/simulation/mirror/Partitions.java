package io.braid.simulation.mirror;

import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.fetch.OffsetLookups;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Requests;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;

/** Reads and writes the partitions and group offsets of a cluster. Requests name topics by id, and are not retried. */
final class Partitions extends Actor {
    static final String GROUP = "site.readers";

    /** The leader epoch in commits, as at a source that has seen many elections. */
    static final int SOURCE_EPOCH = 1_000_000;

    private static final int FETCH_BYTES = 1 << 20;

    private final Requests requests;

    /**
     * A partition as a read_committed consumer sees it.
     *
     * @param producerId the producer of the last batch that has one, or 0
     */
    record Log(long start, long stableEnd, long end, NavigableMap<Long, String> values, long producerId) {}

    Partitions(Cluster cluster, Requests requests) {
        super(cluster);
        this.requests = requests;
    }

    /** Returns an entire partition, or empty if a request fails. */
    Optional<Log> read(TopicImage topic, int partition) throws InterruptedException {
        NavigableMap<Long, String> values = new TreeMap<>();
        long producerId = 0;
        for (long offset = logStart(topic, partition); offset >= 0; ) {
            var position = new FetchRequestData.FetchPartition()
                    .setPartition(partition)
                    .setFetchOffset(offset)
                    .setPartitionMaxBytes(FETCH_BYTES);
            var request = new FetchRequestData()
                    .setIsolationLevel(IsolationLevel.READ_COMMITTED.id())
                    .setMinBytes(1);
            request.topics()
                    .add(new FetchRequestData.FetchTopic()
                            .setTopicId(topic.id())
                            .setPartitions(List.of(position)));
            var data = send(topic, partition, request, FetchResponseData.class)
                    .flatMap(response -> response.responses().stream().findFirst())
                    .map(one -> one.partitions().get(0))
                    .orElse(null);
            if (data == null || data.errorCode() != 0) {
                break;
            }
            var aborted = new ArrayList<>(Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
            for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
                Predicate<FetchResponseData.AbortedTransaction> covers =
                        one -> one.producerId() == batch.producerId() && one.firstOffset() <= batch.lastOffset();
                if (batch.isControlBatch()) {
                    aborted.removeIf(covers);
                } else if (!batch.isTransactional() || aborted.stream().noneMatch(covers)) {
                    batch.forEach(record ->
                            values.put(record.offset(), record.hasValue() ? Utils.utf8(record.value()) : null));
                }
                world.check(
                        batch.partitionLeaderEpoch() <= leaderEpoch(topic, partition),
                        CopyAudit.LOCAL_EPOCHS,
                        () -> topic.name() + " has " + batch);
                producerId = batch.hasProducerId() ? batch.producerId() : producerId;
                offset = batch.nextOffset();
            }
            if (offset >= data.lastStableOffset()) {
                return Optional.of(new Log(
                        data.logStartOffset(), data.lastStableOffset(), data.highWatermark(), values, producerId));
            }
            if (offset == position.fetchOffset()) {
                break;
            }
        }
        return Optional.empty();
    }

    private long logStart(TopicImage topic, int partition) throws InterruptedException {
        var request = OffsetLookups.request(
                List.of(new TopicPartition(topic.name(), partition)),
                (name, data) -> data.setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP));
        return send(topic, partition, request, ListOffsetsResponseData.class)
                .map(response -> response.topics().get(0).partitions().get(0).offset())
                .orElse(-1L);
    }

    /** Writes the first batch of a producer, and returns its offset, or -1 if the request fails. */
    long append(TopicImage topic, int partition, long producerId, String key, String value)
            throws InterruptedException {
        var records = MemoryRecords.withIdempotentRecords(
                Compression.NONE,
                producerId,
                (short) 0,
                0,
                new SimpleRecord(System.currentTimeMillis(), Utils.utf8(key), Utils.utf8(value)));
        return send(topic, partition, Requests.produce(topic, partition, records, 2_000), ProduceResponseData.class)
                .map(Requests::resultOf)
                .filter(result -> result.errorCode() == 0)
                .map(result -> result.baseOffset())
                .orElse(-1L);
    }

    /** Commits the group's offset for partition 0, and returns whether that succeeded. */
    boolean commit(TopicImage topic, long offset) throws InterruptedException {
        var position = new OffsetCommitRequestData.OffsetCommitRequestPartition()
                .setCommittedOffset(offset)
                .setCommittedLeaderEpoch(SOURCE_EPOCH);
        var request = new OffsetCommitRequestData().setGroupId(GROUP);
        request.topics()
                .add(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setTopicId(topic.id())
                        .setPartitions(List.of(position)));
        return toCoordinator(request, OffsetCommitResponseData.class)
                .filter(response -> response.topics().get(0).partitions().get(0).errorCode() == 0)
                .isPresent();
    }

    /** Returns the group's offset for partition 0, which is -1 if it has none, or empty if the request fails. */
    Optional<OffsetFetchResponseData.OffsetFetchResponsePartitions> committed(TopicImage topic)
            throws InterruptedException {
        var wanted = new OffsetFetchRequestData.OffsetFetchRequestTopics()
                .setTopicId(topic.id())
                .setPartitionIndexes(List.of(0));
        var group = new OffsetFetchRequestData.OffsetFetchRequestGroup()
                .setGroupId(GROUP)
                .setTopics(List.of(wanted));
        return toCoordinator(new OffsetFetchRequestData().setGroups(List.of(group)), OffsetFetchResponseData.class)
                .map(response -> response.groups().get(0))
                .filter(found -> found.errorCode() == 0)
                .map(found -> found.topics().get(0).partitions().get(0))
                .filter(found -> found.errorCode() == 0);
    }

    int leaderEpoch(TopicImage topic, int partition) {
        return topic.leaderEpoch(
                partition, cluster.image().shardOf(topic, partition).leaderEpoch());
    }

    private <R> Optional<R> toCoordinator(ApiMessage request, Class<R> type) throws InterruptedException {
        TopicImage offsets =
                cluster.image().topic(Topic.GROUP_METADATA_TOPIC_NAME).orElseThrow();
        return send(offsets, CoordinatorTopic.partitionOf(GROUP, offsets), request, type);
    }

    private <R> Optional<R> send(TopicImage topic, int partition, ApiMessage request, Class<R> type)
            throws InterruptedException {
        int leader = cluster.image()
                .shard(topic.shardOf(partition))
                .map(ShardImage::leader)
                .orElse(ShardImage.NO_LEADER);
        return leader == ShardImage.NO_LEADER
                ? Optional.empty()
                : requests.send(cluster.machine(leader), request, type);
    }
}
