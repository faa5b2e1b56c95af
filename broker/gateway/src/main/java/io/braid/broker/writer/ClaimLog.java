package io.braid.broker.writer;

import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.broker.data.WriteResult;
import io.braid.broker.reader.Fetched;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Stores and reads the {@linkplain CommandClaim claims} in {@link CommandId#CLAIMS_TOPIC}. A claim is a batch of the command's own
 * producer, so only the first one is stored. Its digest covers the arbiters, so a request with the same ones need not read it.
 * Thread-safe; call it on the sender's loop.
 *
 * <pre>
 * value    metadata version int64, and for each arbiter: topic id, partition int32
 * </pre>
 *
 * @param creator creates the topic if it is missing
 * @param readers may block on files
 */
record ClaimLog(
        SharedWriter writer,
        DataService data,
        Supplier<ClusterImage> images,
        Supplier<CompletableFuture<Errors>> creator,
        Executor readers) {
    private static final int ARBITER_BYTES = 2 * Long.BYTES + Integer.BYTES;
    private static final int NO_SESSION_EPOCH = -1;

    record Arbiter(TopicImage topic, int partition) {}

    /**
     * @param arbiters omits the topics that cannot have a command, such as deleted ones
     * @param lost whether retention has deleted the record, so that the arbiters are unknown
     */
    record Claim(List<Arbiter> arbiters, boolean lost) {
        /** Returns the partition that decides the id, because the command is in all arbiters or in none. */
        Optional<Arbiter> first() {
            return arbiters.stream().findFirst();
        }
    }

    /** Completes with true if the claim is new. Fails with {@link CommandId#REUSED} if the id has other arbiters. */
    CompletableFuture<Boolean> store(Sender from, CommandId id, List<Arbiter> arbiters) {
        ByteBuffer value = ByteBuffer.allocate(Long.BYTES + arbiters.size() * ARBITER_BYTES)
                .putLong(images.get().version());
        long hash = 0;
        for (Arbiter one : arbiters) {
            long high = one.topic().id().getMostSignificantBits();
            long low = one.topic().id().getLeastSignificantBits();
            value.putLong(high).putLong(low).putInt(one.partition());
            hash = CommandId.mix(CommandId.mix(CommandId.mix(hash ^ high) ^ low) ^ one.partition());
        }
        CommandId claim = id.with((int) hash);
        List<SimpleRecord> record =
                List.of(new SimpleRecord(NodeRuntime.of(from.loop()).wallMs(), value.array()));
        return topic(from)
                .thenCompose(topic -> writer.append(
                        SharedWriter.asNode(from),
                        Append.of(topic, partitionOf(id, topic), record),
                        claim,
                        OptionalInt.empty()))
                .thenApply(result -> {
                    if (result.error() != Errors.NONE) {
                        throw result.error() == CommandId.REUSED
                                ? CommandId.REUSED.exception()
                                : unavailable(result.error());
                    }
                    return result.originalTimestampMs().isEmpty();
                });
    }

    CompletableFuture<Optional<Claim>> find(Sender from, CommandId id) {
        Sender node = SharedWriter.asNode(from);
        return topic(from)
                .thenCompose(topic -> writer.query(node, topic, partitionOf(id, topic), id.asVoid())
                        .thenCompose(result -> result.error() == CommandId.UNKNOWN
                                ? CompletableFuture.completedFuture(Optional.empty())
                                : read(node, topic, partitionOf(id, topic), result)
                                        .thenApply(Optional::of)));
    }

    private CompletableFuture<Claim> read(Sender node, TopicImage topic, int partition, WriteResult found) {
        if (found.error() != CommandId.REUSED) {
            throw unavailable(found.error());
        }
        long offset = found.endOffset().orElseThrow() - 1;
        FetchPartition wanted = new FetchPartition()
                .setPartition(partition)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1);
        FetchRequestData request = new FetchRequestData().setMaxBytes(1).setSessionEpoch(NO_SESSION_EPOCH);
        request.topics().add(new FetchTopic().setTopicId(topic.id()).setPartitions(List.of(wanted)));
        return data.fetch(node, request)
                .thenApplyAsync(response -> claimAt(offset, response), readers)
                .whenCompleteAsync((claim, failure) -> {}, node.loop());
    }

    private Claim claimAt(long offset, FetchResponseData response) {
        Fetched fetched = response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .findFirst()
                .map(Fetched::of)
                .orElseThrow(() -> unavailable(Errors.LEADER_NOT_AVAILABLE));
        for (Record record : MemoryRecords.readableRecords(fetched.batches()).records()) {
            if (record.offset() >= offset) {
                return record.offset() == offset ? decode(record.value()) : new Claim(List.of(), true);
            }
        }
        if (fetched.error() != Errors.OFFSET_OUT_OF_RANGE) {
            throw unavailable(fetched.error() == Errors.NONE ? Errors.OFFSET_NOT_AVAILABLE : fetched.error());
        }
        return new Claim(List.of(), true);
    }

    private Claim decode(ByteBuffer value) {
        ClusterImage image = images.get();
        if (image.version() < value.getLong()) { // a new topic would pass for a deleted one
            throw unavailable(Errors.UNKNOWN_TOPIC_ID);
        }
        List<Arbiter> arbiters = new ArrayList<>();
        while (value.hasRemaining()) {
            Uuid topicId = new Uuid(value.getLong(), value.getLong());
            int partition = value.getInt();
            image.topic(topicId)
                    .filter(topic -> !topic.internal() && !topic.isView())
                    .ifPresent(topic -> arbiters.add(new Arbiter(topic, partition)));
        }
        return new Claim(arbiters, false);
    }

    private static int partitionOf(CommandId id, TopicImage claims) {
        return Math.floorMod(id.producerId(), claims.partitionCount());
    }

    private CompletableFuture<TopicImage> topic(Sender from) {
        return images.get()
                .topic(CommandId.CLAIMS_TOPIC)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> creator.get()
                        .thenApplyAsync(
                                error -> images.get()
                                        .topic(CommandId.CLAIMS_TOPIC)
                                        .orElseThrow(() -> unavailable(
                                                error == Errors.NONE ? Errors.UNKNOWN_TOPIC_OR_PARTITION : error)),
                                from.loop()));
    }

    private static ApiException unavailable(Errors cause) {
        return Errors.COORDINATOR_NOT_AVAILABLE.exception(
                "cannot look up the id in " + CommandId.CLAIMS_TOPIC + " (" + cause + "); retry");
    }
}
