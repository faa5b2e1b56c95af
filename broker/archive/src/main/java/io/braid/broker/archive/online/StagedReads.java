package io.braid.broker.archive.online;

import io.braid.broker.peer.RestoreWriteRequest.Read;
import io.braid.broker.shard.MovedBatches;
import io.braid.broker.shard.PartitionReads;
import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.Restore;
import io.braid.image.Restores;
import io.braid.image.TopicImage;
import io.braid.log.remote.RemoteWaits;
import io.braid.log.table.StreamState;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** Reads the committed batches of staged topics on their leader. Thread-safe, and never blocks its caller. */
final class StagedReads implements AutoCloseable {
    private static final int MAX_BYTES = 2 << 20;

    private final NodeRuntime runtime;
    private final Shards shards;
    private final ExecutorService thread;

    private static final class StagedPartition extends ResolvedPartition {
        final long fromOffset;
        final CopyKey home;
        PartitionSnapshot snapshot = PartitionSnapshot.failed(Errors.NOT_LEADER_OR_FOLLOWER, -1);

        StagedPartition(TopicImage topic, Read read) {
            super(topic, read.partition());
            this.fromOffset = read.fromOffset();
            this.home = topic.homeOf(read.partition());
        }
    }

    StagedReads(NodeRuntime runtime, Shards shards) {
        this.runtime = runtime;
        this.shards = shards;
        this.thread = runtime.pool("braid-restore-reader", 1, 30, new ArrayBlockingQueue<>(Restores.MAX_RUNNING));
    }

    /** Returns the batches of each read, in order. Those that exceed the size limit are empty. */
    CompletableFuture<List<byte[]>> read(ClusterImage image, Restore restore, List<Read> reads) {
        List<StagedPartition> partitions = reads.stream()
                .map(read -> image.topic(read.topicId())
                        .filter(topic -> topic.isStaged() && restore.covers(topic, read.partition()))
                        .map(topic -> new StagedPartition(topic, read))
                        .orElseThrow(() -> new InvalidRequestException("no staged topic has the id " + read.topicId())))
                .toList();
        long deadlineNs = runtime.nowNs() + RestoreWrites.TIMEOUT.toNanos();
        return CompletableFuture.supplyAsync(() -> readNow(partitions, deadlineNs), thread);
    }

    private List<byte[]> readNow(List<StagedPartition> partitions, long deadlineNs) {
        RemoteWaits waits = RemoteWaits.allow(() -> runtime.nowNs() - deadlineNs >= 0);
        try (waits) {
            takeSnapshots(partitions);
            List<byte[]> batches = new ArrayList<>();
            int left = MAX_BYTES;
            for (StagedPartition partition : partitions) {
                byte[] bytes = left > MAX_BYTES / 2 ? read(partition, left) : new byte[0];
                batches.add(bytes);
                left -= bytes.length;
            }
            return batches;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void takeSnapshots(List<StagedPartition> partitions) throws IOException {
        PartitionReads<StagedPartition> reads = new PartitionReads<>();
        partitions.forEach(partition -> reads.add(partition.shardId(), partition));
        RestoreNode.await(reads.capture(
                shards,
                (shard, partition, cold) ->
                        partition.takeStored(shard, -1, false, null, cold, now -> partition.snapshot = now)));
        reads.loadCold();
    }

    private byte[] read(StagedPartition partition, int maxBytes) throws IOException {
        PartitionSnapshot snapshot = partition.snapshot;
        if (partition.fromOffset == snapshot.logStartOffset() - 1) {
            TableSnapshot tables = RestoreNode.await(MovedBatches.tables(shards, partition.shardId()));
            long start = snapshot.logStartOffset();
            byte[] first = start < snapshot.highWatermark()
                    ? MovedBatches.readNow(snapshot.view().orElseThrow(), 0, start, snapshot.highWatermark(), maxBytes)
                    : new byte[0];
            return Utils.toArray(StreamState.join(
                    MovedBatches.streamState(tables, partition.home).carriedBelow(start), ByteBuffer.wrap(first)));
        }
        snapshot.check(partition.fromOffset).maybeThrow();
        byte[] batches = snapshot.view().isEmpty()
                ? new byte[0]
                : MovedBatches.readNow(
                        snapshot.view().get(), 0, partition.fromOffset, snapshot.highWatermark(), maxBytes);
        if (batches.length == 0) {
            throw new IOException("partition " + partition.partition() + " of the staged topic " + partition.topicId()
                    + " has no committed batch at offset " + partition.fromOffset);
        }
        return batches;
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
