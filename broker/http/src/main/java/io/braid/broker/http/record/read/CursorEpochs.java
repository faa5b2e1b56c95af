package io.braid.broker.http.record.read;

import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.cursor.PartitionMap;
import io.braid.protocol.cursor.Position;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;

/**
 * Detects truncations for the reads that do not use the shared reader (KIP-320). A cursor ends with the leader epochs in which its
 * offsets were read, such as {@code ~0:2,3:1}. Only a cursor from another epoch costs a request. Used by one thread at a time.
 */
public final class CursorEpochs {
    private static final int EPOCH_VERSION = 4;

    /** The limit for partitions whose cursor stays readable. */
    private static final int MAX_UNPACKED = 16;

    private final Client client;
    private final Cluster cluster;
    private final Map<Integer, Integer> given;
    /** The epoch of each partition when the read first used it, or {@link Position#NO_EPOCH} if it had no leader. */
    private final Map<Integer, Integer> leaders = new HashMap<>();

    private TopicImage topic;
    /** The image from which {@link #topic} was taken, or null. */
    private ClusterImage image;
    /** The image against which all {@link #leaders} were last checked, or null. */
    private ClusterImage checkedImage;

    private boolean truncated;
    private boolean changed;

    /** @param given the epochs in the client's cursor */
    CursorEpochs(Client client, Cluster cluster, TopicImage topic, Map<Integer, Integer> given) {
        this.client = client;
        this.cluster = cluster;
        this.topic = topic;
        this.given = given;
    }

    /**
     * Runs a read at the client's offsets, or where the logs diverge from those that it has read. Repeats the read if a leader
     * changes meanwhile, because it may have mixed two logs.
     */
    <T> CompletableFuture<T> read(Map<Integer, Long> offsets, Function<Map<Integer, Long>, CompletableFuture<T>> read) {
        return rewind(offsets)
                .thenCompose(read)
                .thenCompose(
                        result -> leadersChanged() ? read(offsets, read) : CompletableFuture.completedFuture(result));
    }

    private CompletableFuture<Map<Integer, Long>> rewind(Map<Integer, Long> offsets) {
        reset();
        OffsetForLeaderTopic outdated = new OffsetForLeaderTopic().setTopic(topic.name());
        for (int partition : offsets.keySet()) {
            int epoch = givenEpoch(partition);
            if (epochOf(partition) != epoch && epoch >= 0) {
                outdated.partitions()
                        .add(new OffsetForLeaderPartition()
                                .setPartition(partition)
                                .setLeaderEpoch(epoch));
            }
        }
        if (outdated.partitions().isEmpty()) {
            return CompletableFuture.completedFuture(offsets);
        }
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        request.topics().add(outdated);
        return client.request(request, EPOCH_VERSION, OffsetForLeaderEpochResponseData.class)
                .thenApply(response -> {
                    Map<Integer, Long> common = new TreeMap<>(offsets);
                    for (EpochEndOffset end :
                            response.topics().find(topic.name()).partitions()) {
                        RecordSource.check(topic, end.partition(), Errors.forCode(end.errorCode()));
                        // A log that has returned to an earlier epoch reports -1, so the reader starts over.
                        common.merge(end.partition(), Math.max(0, end.endOffset()), Math::min);
                    }
                    truncated = !common.equals(offsets);
                    return common;
                });
    }

    /** Returns whether the read starts before the client's cursor. */
    boolean truncated() {
        return truncated;
    }

    public boolean clientHasEpochs() {
        return !given.isEmpty();
    }

    /** Returns whether the results since the previous call are invalid. Once true, it stays true for this read. */
    @SuppressWarnings("ReferenceEquality")
    boolean leadersChanged() {
        ClusterImage newest = cluster.image();
        if (newest != checkedImage) {
            checkedImage = newest;
            leaders.forEach((partition, epoch) -> changed |= epoch != currentEpoch(partition));
        }
        return changed;
    }

    /** Returns the end of a cursor whose offsets this read has reached. */
    public String suffix(Map<Integer, Long> offsets) {
        PartitionMap.Builder<Long> epochs = new PartitionMap.Builder<>(offsets.size());
        offsets.forEach((partition, offset) -> add(epochs, partition, new Position(offset, epochOf(partition))));
        return epochsText(epochs.build());
    }

    /** Returns the ETag of an offset that this read has reached. */
    CompletableFuture<String> etag(int partition, long offset) {
        Position seen = new Position(offset, epochOf(partition));
        return new PartitionEndTags(client, topic, partition, cluster::image)
                .at(seen)
                .thenApply(PartitionEndTags.End::tag);
    }

    /** Returns the end of a cursor. */
    String text(Map<Integer, Position> positions) {
        PartitionMap.Builder<Long> epochs = new PartitionMap.Builder<>(positions.size());
        positions.forEach((partition, position) -> add(epochs, partition, position));
        return epochsText(epochs.build());
    }

    private static void add(PartitionMap.Builder<Long> epochs, int partition, Position position) {
        if (position.hasEpoch()) {
            epochs.put(partition, (long) position.epoch());
        }
    }

    private String epochsText(Map<Integer, Long> epochs) {
        if (packs(epochs)) {
            return "~" + PartitionRunsText.text(epochs);
        }
        StringJoiner text = new StringJoiner(",", "~", "").setEmptyValue("");
        epochs.forEach((partition, epoch) -> text.add(partition + ":" + epoch));
        return text.toString();
    }

    /** Returns the start of a cursor. */
    String offsetsText(Map<Integer, Long> offsets) {
        return packs(offsets) ? PartitionRunsText.text(offsets) : Positions.text(offsets);
    }

    /** Returns whether a list is long enough to pack, and every node can parse the result. */
    boolean packs(Map<Integer, Long> numbers) {
        return numbers.size() > MAX_UNPACKED
                && numbers.size() <= RecordQuery.MAX_PARTITIONS
                && cluster.image().metadataVersion() >= MetadataVersion.PACKED_POSITIONS;
    }

    /** Returns the start of a subscription that continues this read, and leaves later leader changes to it. */
    public Map<Integer, Position> handOver(Map<Integer, Long> offsets) {
        Map<Integer, Position> positions = positions(offsets, this::epochOf);
        leaders.clear();
        return positions;
    }

    /** Returns the start of a subscription that checks the client's offsets itself. */
    public Map<Integer, Position> unchecked(Map<Integer, Long> offsets) {
        reset();
        return positions(offsets, this::givenEpoch);
    }

    private void reset() {
        checkedImage = cluster.image();
        leaders.clear();
        truncated = false;
        changed = false;
    }

    private static Map<Integer, Position> positions(Map<Integer, Long> offsets, IntUnaryOperator epochs) {
        Map<Integer, Position> positions = new TreeMap<>();
        offsets.forEach(
                (partition, offset) -> positions.put(partition, new Position(offset, epochs.applyAsInt(partition))));
        return positions;
    }

    /** A partition without a leader keeps the client's epoch, so that a later read checks it. */
    private int epochOf(int partition) {
        int epoch = leaders.computeIfAbsent(partition, this::currentEpoch);
        return epoch >= 0 ? epoch : givenEpoch(partition);
    }

    private int givenEpoch(int partition) {
        return given.getOrDefault(partition, Position.NO_EPOCH);
    }

    @SuppressWarnings("ReferenceEquality")
    private int currentEpoch(int partition) {
        ClusterImage newest = cluster.image();
        // A move changes the epoch, but an event loop must not read the disk.
        if (newest != image && newest.isTopicInMemory(topic.id())) {
            image = newest;
            topic = newest.topic(topic.id()).orElse(topic);
        }
        return partition >= topic.partitionCount()
                ? Position.NO_EPOCH
                : newest.shard(topic.shardOf(partition))
                        .filter(shard -> shard.leader() != ShardImage.NO_LEADER)
                        .map(shard -> topic.leaderEpoch(partition, shard.leaderEpoch()))
                        .orElse(Position.NO_EPOCH);
    }
}
