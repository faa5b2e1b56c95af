package io.braid.simulation;

import io.braid.broker.coordinator.CoordinatorLog;
import io.braid.broker.shard.AppendTask;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.image.TopicImage;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;

/** Stores a coordinator's topic in a broker's simulated shards, as ShardCoordinatorLog does in real shards. */
final class SimCoordinatorLog implements CoordinatorLog {
    private final SimCluster cluster;
    private final SimBroker broker;
    private final TopicImage topic;
    private final LongSupplier clockMs;

    SimCoordinatorLog(SimCluster cluster, SimBroker broker, TopicImage topic, LongSupplier clockMs) {
        this.cluster = cluster;
        this.broker = broker;
        this.topic = topic;
        this.clockMs = clockMs;
    }

    private SimShard shard(int partition) {
        return broker.shard(topic.shardOf(partition));
    }

    @Override
    public boolean run(int partition, LongConsumer task) {
        if (shard(partition) == null) {
            return false;
        }
        runUnconditionally(partition, task);
        return true;
    }

    @Override
    public void runUnconditionally(int partition, LongConsumer task) {
        broker.submit(() -> task.accept(clockMs.getAsLong()));
    }

    @Override
    public void append(int partition, ByteBuffer batch, AppendCallback done) {
        int records = BatchHeader.count(batch, batch.position());
        PartitionAppend append = new PartitionAppend(topic.id(), partition, batch, cluster.settings.minInSync(), -1);
        AppendTask task = new AppendTask(List.of(append), true, () -> {
            long next = append.error() == Errors.NONE ? append.baseOffset() + records : append.baseOffset();
            done.done(append.error(), append.baseOffset(), next);
        });
        SimShard shard = shard(partition);
        if (shard == null) {
            append.fail(Errors.NOT_LEADER_OR_FOLLOWER, null);
            task.onDone().run();
        } else {
            // The coordinator must not swallow invariant violations.
            cluster.timeline.guarded(() -> shard.take(task));
        }
    }

    @Override
    public void read(int partition, Sink sink) {
        broker.submit(() -> {
            SimShard shard = shard(partition);
            if (shard == null || !shard.replica().leads()) {
                sink.failed(Errors.NOT_COORDINATOR);
            } else {
                read(shard, partition, sink);
            }
        });
    }

    private void read(SimShard shard, int partition, Sink sink) {
        int row = shard.replica().find(topic.id(), partition);
        long end = row < 0 ? 0 : shard.store().partitions().nextOffset(row);
        if (!shard.replica().settled() || (row >= 0 && end > shard.replica().highWatermark(row))) {
            sink.failed(Errors.COORDINATOR_LOAD_IN_PROGRESS); // The previous leader's writes are not committed yet.
            return;
        }
        Partition wanted = new Partition(topic.id(), partition);
        List<ByteBuffer> stored = shard.store().entries().stream()
                .filter(entry -> entry.isBatchOf(wanted))
                .map(LogEntry::payload)
                .toList();
        List<ByteBuffer> batches = cluster.bugs.decisions(topic.name(), stored);
        ByteBuffer all = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(batch -> all.put(batch.duplicate()));
        if (!all.flip().hasRemaining() || sink.batches(all)) {
            sink.end(0, end);
        }
    }

    /** Does nothing, because a run is too short for the log to need trimming. */
    @Override
    public void deleteBefore(int partition, long offset) {}
}
