package io.braid.broker.archive.online;

import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.ShardBackup;
import io.braid.broker.shard.MovedBatches;
import io.braid.image.TopicImage;
import io.braid.log.LogDirectory;
import io.braid.log.LogDirectoryException;
import io.braid.log.SharedLog;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.SegmentStore;
import io.braid.log.read.PartitionView;
import io.braid.log.remote.RemoteSettings;
import io.braid.log.remote.RemoteStorage;
import io.braid.log.state.StateBudget;
import io.braid.log.store.ObjectStore;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TransactionTable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * One shard of a restore point, opened as a log in a scratch directory. Opening downloads its state, indexes and
 * unarchived records; reads download only their blocks. Nothing polls the log, so it never changes the store. Owned by one
 * thread, which has {@link RemoteWaits}; blocks.
 */
final class PointShard implements Closeable {
    private static final long CACHE_BYTES = 64 << 20;
    private static final long STATE_BYTES = 8 << 20;
    private static final int REPLAY_BYTES = 1 << 20;

    /** The producer of an open transaction, and whether a mirror link copied that transaction. */
    record OpenProducer(long id, short epoch, boolean copied) {}

    private final int id;
    private final Path path;
    private RemoteStorage remote;
    private LogDirectory directory;
    private SharedLog log;

    private PointShard(int id, Path path) {
        this.id = id;
        this.path = path;
    }

    static PointShard open(RestoreNode node, OpenPoint point, int shardId) throws IOException {
        return open(node, point.store(), point.point(), shardId);
    }

    static PointShard open(RestoreNode node, ObjectStore store, RestorePoint point, int shardId) throws IOException {
        PointShard shard = new PointShard(
                shardId, node.scratch().resolve("shard-" + node.runtime().randomUuid()));
        try {
            shard.load(node, store, point);
            return shard;
        } catch (IOException | LogDirectoryException | RuntimeException e) {
            shard.close();
            throw new IOException(
                    "shard " + shardId + " of the restore point cannot be opened: " + RestoreNode.reason(e), e);
        }
    }

    private void load(RestoreNode node, ObjectStore store, RestorePoint point)
            throws IOException, LogDirectoryException {
        PointId pointId = point.id();
        remote = new RemoteStorage(
                node.runtime(),
                store,
                RemoteSettings.DEFAULTS.withCacheBytes(CACHE_BYTES),
                () -> path.resolve("cache"),
                pointId::clusterId,
                node.runtime()::monotonicMs);
        LogConfig config = LogConfig.defaults()
                .withRemote(remote)
                .withMinFreeBytes(node.reservedBytes() + CACHE_BYTES)
                .withState(new StateBudget(STATE_BYTES));
        directory = LogDirectory.open(path, config, LogListener.NONE, SegmentStore.LOCAL, node.runtime(), node.disk());
        for (ShardBackup shard : point.shards()) {
            if (shard.shardId() == id) {
                shard.install(store, pointId, directory);
            }
        }
        log = directory.open(id);
        if (log.lostEntries().isPresent()) {
            throw new IOException("its log lacks entries");
        }
    }

    int id() {
        return id;
    }

    /** Visits the partitions that were ever written, in the order in which the archive stores them. */
    void forEach(PartitionState.Visitor visitor) throws IOException {
        try (TableReader reader = log.tableSnapshot().reader()) {
            reader.forEach(visitor);
        }
    }

    /** Returns at least one batch, from an offset between the partition's log start and end offsets. */
    ByteBuffer read(PartitionState state, long offset, int maxBytes) throws IOException {
        PartitionView view = log.views().of(state);
        byte[] batches = MovedBatches.readNow(view, view.compactedEnd(), offset, state.nextOffset(), maxBytes);
        if (batches.length == 0) {
            throw new IOException("the restore point has no batch at or after offset " + offset);
        }
        return ByteBuffer.wrap(batches);
    }

    /** Returns the stored batch with a base offset, or empty if the point has no intact one. */
    Optional<ByteBuffer> batchAt(PartitionKey key, long baseOffset) throws IOException {
        try {
            return log.repairs().batchAt(key, baseOffset).get();
        } catch (CorruptBatchException e) {
            return Optional.empty();
        }
    }

    /** Returns the log after a restart, which gives every segment an index file. */
    SharedLog sealed() throws IOException {
        log.close();
        log = directory.open(id);
        return log;
    }

    /** Returns the producers with an open transaction in a partition, in id order. */
    List<OpenProducer> openProducers(PartitionState state) {
        if (state.firstOpenOffset() >= state.nextOffset()) {
            return List.of();
        }
        int row = log.partitions().find(state.idMsb(), state.idLsb(), state.partition());
        TransactionTable open = log.transactions();
        return open.openIn(row).keySet().stream()
                .sorted()
                .map(producer -> new OpenProducer(
                        producer,
                        open.epoch(row, producer),
                        open.firstOffset(row, producer) < state.copy().endOffset()))
                .toList();
    }

    /** Passes on the keys and values of an internal topic's partitions in this shard. A tombstone has a null value. */
    void replay(TopicImage topic, BiConsumer<byte[], byte[]> records) throws IOException {
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            PartitionState state = log.tableSnapshot().find(topic.idMsb(), topic.idLsb(), partition);
            if (state != null) {
                replay(state, records);
            }
        }
    }

    private void replay(PartitionState state, BiConsumer<byte[], byte[]> records) throws IOException {
        for (long offset = state.logStartOffset(); offset < state.nextOffset(); ) {
            for (MutableRecordBatch batch : MemoryRecords.readableRecords(read(state, offset, REPLAY_BYTES))
                    .batches()) {
                for (Record record : batch) {
                    records.accept(Utils.toArray(record.key()), Utils.toNullableArray(record.value()));
                }
                offset = batch.nextOffset();
            }
        }
    }

    @Override
    public void close() throws IOException {
        Utils.closeQuietly(log, "the log of a restore point");
        Utils.closeQuietly(directory, "the directory of a restore point");
        Utils.closeQuietly(remote, "the cache of a restore point");
        DurableFiles.deleteTree(path);
    }
}
