package io.braid.broker.view;

import io.braid.broker.shard.ShardAccess;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.HeldPartition;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.EntryView;
import io.braid.log.read.ExpectedBatches;
import io.braid.log.read.LogOffsets;
import io.braid.log.read.OrderedBatch;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Looks up the outcome of transactions on the shard thread. The results are kept for later batches. Used by one thread,
 * which blocks on the queries.
 */
final class ViewTransactions {
    private static final long MAX_WAIT_MS = 5000;

    /** Bounds the memory of a scan over very many partitions. */
    private static final int MAX_KNOWN = 8192;

    /** The outcome of the transaction that a batch belongs to. */
    enum Outcome {
        COMMITTED,
        ABORTED,
        /**
         * The batch is below the log start offset, so the shard no longer knows whether its transaction was aborted.
         */
        DELETED,
        /** The transaction has not ended yet. */
        OPEN
    }

    private record Partition(Uuid topic, int index) {}

    private final ShardAccess shards;
    private final int shardId;
    private final EntryView entries;
    private final boolean committed;
    private final boolean decided;
    private final Map<Partition, PartitionSnapshot> known = new HashMap<>();

    /** @param committed whether the reader uses read_committed. Otherwise only the batches of atomic appends are looked up */
    ViewTransactions(ShardAccess shards, SharedLogSnapshot sharedLog, boolean committed) {
        this.shards = shards;
        this.shardId = sharedLog.shardId();
        this.entries = sharedLog.entries();
        this.committed = committed;
        this.decided = sharedLog.decided();
    }

    /**
     * Returns the outcome for a batch.
     *
     * @param topics knows the upcoming batches, whose partitions are queried in the same call to the shard
     * @throws SegmentDeletedException if the shard cannot respond; retry later
     */
    Outcome of(OrderedBatch next, ViewTopics topics) throws IOException {
        ByteBuffer batch = next.bytes();
        int at = next.at();
        if (decided
                || !BatchHeader.isTransactional(batch, at)
                || !(committed || CommandId.isCommand(BatchHeader.producerId(batch, at)))) {
            return Outcome.COMMITTED;
        }
        Partition key = new Partition(new Uuid(next.topicIdMsb(), next.topicIdLsb()), next.partition());
        PartitionSnapshot snapshot = known.get(key);
        if (snapshot == null) {
            load(key, topics.expected());
            snapshot = known.get(key);
        }
        // This snapshot is newer than the reader's, and lists aborted transactions only from its own log start offset
        // on.
        if (BatchHeader.lastOffset(batch, at) < snapshot.logStartOffset()) {
            return Outcome.DELETED;
        }
        if (BatchHeader.lastOffset(batch, at) >= snapshot.endOffset(committed)) {
            return Outcome.OPEN;
        }
        return snapshot.aborted().contains(BatchHeader.producerId(batch, at), BatchHeader.baseOffset(batch, at))
                ? Outcome.ABORTED
                : Outcome.COMMITTED;
    }

    private void load(Partition first, ExpectedBatches expected) throws IOException {
        Set<Partition> wanted = new LinkedHashSet<>(Set.of(first));
        for (int i = 0; i < expected.count(); i++) {
            Uuid topic = new Uuid(expected.topicIdMsb(i), expected.topicIdLsb(i));
            wanted.add(new Partition(topic, expected.partition(i)));
        }
        if (known.size() > MAX_KNOWN) {
            known.clear();
        }
        wanted.removeIf(known::containsKey);
        Map<Partition, PartitionSnapshot> found = new HashMap<>();
        ColdPartitions cold = new ColdPartitions();
        query(
                        snapshots -> {
                            for (Partition one : wanted) {
                                snapshots.takeCopy(one.topic(), one.index(), cold, now -> found.put(one, now));
                            }
                            return cold;
                        },
                        cold::discard)
                .load();
        if (found.values().stream().anyMatch(one -> one.error() != Errors.NONE)) {
            throw new SegmentDeletedException("cannot read the transactions of shard " + shardId + " on this broker");
        }
        // The reader's segments may still hold aborted records that a later compaction has removed and forgotten.
        entries.checkNotCompacted();
        known.putAll(found);
    }

    /**
     * Returns the offset of the first batch that an open transaction hides from readers.
     *
     * @param otherwise the result if there is no such batch below this offset
     * @throws SegmentDeletedException if the shard cannot respond; retry later
     */
    long firstHeld(ViewTopics topics, LogOffsets offsets, long otherwise) throws IOException {
        long first = otherwise;
        for (HeldPartition held : query(ShardSnapshots::held, () -> {})) {
            if (topics.contains(held.topicIdMsb(), held.topicIdLsb())) {
                long from = Math.max(
                        held.fromOffset(), topics.firstOffset(held.topicIdMsb(), held.topicIdLsb(), held.storedAs()));
                OptionalLong lsn =
                        from < held.records().nextOffset() ? held.records().lsnOf(from) : OptionalLong.empty();
                first = lsn.isEmpty() ? first : Math.min(first, offsets.of(lsn.getAsLong()));
            }
        }
        return first;
    }

    /** @param onFailed runs once the shard has finished with a query whose result was not returned */
    private <T> T query(Function<ShardSnapshots, T> question, Runnable onFailed) throws IOException {
        CompletableFuture<T> response = new CompletableFuture<>();
        shards.read(
                shardId,
                (snapshots, removal) -> response.complete(question.apply(snapshots)),
                () -> response.complete(null));
        try {
            T found = response.get(MAX_WAIT_MS, TimeUnit.MILLISECONDS);
            if (found != null) {
                return found;
            }
            onFailed.run();
            throw new SegmentDeletedException("shard " + shardId + " is overloaded or no longer on this broker");
        } catch (TimeoutException | ExecutionException e) {
            var unused = response.thenRun(onFailed);
            throw new SegmentDeletedException("shard " + shardId + " did not respond");
        } catch (InterruptedException e) {
            var unused = response.thenRun(onFailed);
            Thread.currentThread().interrupt();
            throw new SegmentDeletedException("the broker is shutting down");
        }
    }
}
