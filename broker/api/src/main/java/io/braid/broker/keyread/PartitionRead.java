package io.braid.broker.keyread;

import io.braid.broker.shard.ResolvedPartition;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.image.TopicImage;
import io.braid.log.keys.KeyLookup;
import io.braid.log.keys.RecordCopy;
import io.braid.log.read.MissingOffsets;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.read.PartitionView;
import io.braid.protocol.keys.EncodedHeaders;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** The snapshot of one partition for one request. Used by one thread at a time. */
final class PartitionRead extends ResolvedPartition {
    /** The state of a batch's records at the time of the snapshot. */
    enum Outcome {
        COMMITTED,
        ABORTED,
        UNDECIDED
    }

    private final String topicName;
    private final ShardRead shard;

    /** Null in a read by key. */
    private final byte[] header;

    private PartitionSnapshot snapshot;
    private ErasureIndex erasures;

    /** The first offset of each producer's undecided transaction. */
    private Map<Long, Long> undecided = Map.of();

    private long firstAtTime = -1;

    /** The offsets from which the log has lost no record, and has compacted none. Both are set when they are first needed. */
    private long intactFrom;

    private long compactedEnd = -1;

    /** Null until it is needed. */
    private List<MissingOffsets> missing;

    PartitionRead(TopicImage topic, int partition, ShardRead shard) {
        super(topic, partition);
        this.topicName = topic.name();
        this.shard = shard;
        this.header = shard.header().isEmpty() ? null : shard.header().getBytes(StandardCharsets.UTF_8);
    }

    void capture(ShardSnapshots snapshots, ColdPartitions cold) {
        erasures = snapshots.erasures();
        compactedEnd = -1;
        takeStored(snapshots, -1, false, null, cold, taken -> snapshot = taken);
        // A partition with an open transaction is always cached.
        if (snapshot != null && snapshot.lastStableOffset() < snapshot.highWatermark()) {
            undecided = snapshots.undecided(topicId(), storedAs());
        }
    }

    void cache(ShardSnapshots snapshots) {
        snapshots.cache(topicId(), storedAs());
    }

    /** Rejects a partition whose latest records may be elsewhere. */
    void requireReadable() {
        if (!snapshot.settled()) {
            Errors error = snapshot.error() == Errors.NONE ? Errors.NOT_LEADER_OR_FOLLOWER : snapshot.error();
            throw new KeyReadException(error, this + " cannot be read on this broker: " + error.message());
        }
    }

    PartitionSnapshot snapshot() {
        return snapshot;
    }

    /** Requires a partition with records. */
    PartitionView view() {
        return (PartitionView) snapshot.view().orElseThrow();
    }

    /** Returns the key at an offset, or null if the log has no record there. The result is empty if the key exceeds the limit. Blocks. */
    byte[] keyAt(long offset, int maxBytes) throws IOException {
        if (offset < snapshot.logStartOffset() || offset >= snapshot.highWatermark()) {
            return null;
        }
        ReadWork work = shard.work();
        PartitionView.BatchUse<byte[]> search = new PartitionView.BatchUse<>() {
            @Override
            public byte[] onBatch(ByteBuffer batch) throws IOException {
                work.spend(batch.limit());
                try (RecordInput records = RecordInput.ofStored(batch, 0, BufferSupplier.NO_CACHING)) {
                    while (records.next() && records.offset() <= offset) {
                        work.spend(records.sizeInBytes());
                        if (records.offset() == offset && !BatchHeader.isControl(batch, 0)) {
                            int length = records.readVarint();
                            return length < 0 ? null : records.readBytes(length > maxBytes ? 0 : length);
                        }
                    }
                    return null;
                }
            }

            @Override
            public byte[] onGap(long nextOffset) {
                return null;
            }
        };
        return view().withBatch(
                        offset, snapshot.lastStableOffset(), PartitionView.MAY_BLOCK, work.sliceStartNs(), search);
    }

    /** Returns the last range of lost records that starts below an offset. Any key may have had records there. */
    Optional<MissingOffsets> missingBelow(long offset) throws IOException {
        if (snapshot.view().isEmpty() || !view().mayLackRecords()) {
            return Optional.empty();
        }
        if (missing == null) {
            shard.work().requireReader();
            missing = view().missing();
        }
        return missing.stream().filter(range -> range.first() < offset).reduce((earlier, later) -> later);
    }

    /** Returns the last range of lost records, if it reaches an offset. */
    Optional<MissingOffsets> missingFrom(long offset) throws IOException {
        return missingBelow(Long.MAX_VALUE).filter(range -> range.last() >= offset);
    }

    /** Returns whether an operator has given up records at or after an offset. Any key may have had records there. */
    boolean hasGivenUpFrom(long offset) {
        return snapshot.view().isPresent() && view().lastGivenUp() >= offset;
    }

    KeyLookup lookup() throws IOException {
        return shard.lookup();
    }

    /** Returns the candidates of a key on one side of a position. */
    KeyLookup.Offsets candidates(byte[] key, long position, boolean backward) throws IOException {
        return backward
                ? lookup().descending(key, storedAs(), position)
                : lookup().ascending(key, storedAs(), position);
    }

    /** Returns whether the read has the value of a header in place of a key. */
    boolean isByHeader() {
        return header != null;
    }

    /** Returns the offset below which a key's records are erased, although the log may still have them. It is 0 for a header's value. */
    long erasedBelow(byte[] key) {
        return isByHeader() ? 0 : erasures.erasedBelow(topicId(), partition(), key);
    }

    /** Returns whether a read by header returns a record, whose key may be null. */
    boolean selects(byte[] value, long offset, byte[] recordKey, ByteBuffer headers) {
        return EncodedHeaders.contain(headers, header, value)
                && (recordKey == null || offset >= erasures.erasedBelow(topicId(), partition(), recordKey));
    }

    /** Returns a batch without the dead letters of erased records. */
    ByteBuffer withoutErasedLetters(ByteBuffer batch, ReadWork work) throws IOException {
        if (!erasures.erasesLettersOf(topicId())) {
            return batch;
        }
        work.requireReader();
        work.spend(batch.limit());

        return erasures.eraser()
                .erase(topicId(), storedAs(), batch.slice(0, batch.limit()))
                .orElse(batch);
    }

    Outcome outcomeOf(ByteBuffer batch) {
        if (!BatchHeader.isTransactional(batch, 0)) {
            return Outcome.COMMITTED;
        }
        Outcome outcome = outcomeOf(BatchHeader.producerId(batch, 0), BatchHeader.baseOffset(batch, 0));
        return outcome == Outcome.COMMITTED && BatchHeader.isControl(batch, 0) ? Outcome.ABORTED : outcome;
    }

    Outcome outcomeOf(RecordCopy copy, long offset) {
        return copy.isTransactional() ? outcomeOf(copy.producerId(), offset) : Outcome.COMMITTED;
    }

    private Outcome outcomeOf(long producerId, long offset) {
        if (offset >= undecided.getOrDefault(producerId, Long.MAX_VALUE)) {
            return Outcome.UNDECIDED;
        }
        return snapshot.aborted().contains(producerId, offset) ? Outcome.ABORTED : Outcome.COMMITTED;
    }

    /** Returns whether the log is certain to have a record as the index has copied it, unless the key is erased. */
    boolean stillHas(byte[] key, long offset, RecordCopy copy) throws IOException {
        if (compactedEnd < 0) {
            ReadWork work = shard.work();
            compactedEnd = view().compactedEnd(work.sliceStartNs(), work.mayBlock());
            intactFrom = view().intactFrom();
        }
        if (offset < intactFrom || erasures.erasesLettersOf(topicId())) {
            return false;
        }
        // Compaction keeps the last record of a key, unless that is aborted or a tombstone.
        return offset >= compactedEnd
                || (copy.knowsSuccessors()
                        && !copy.isTransactional()
                        && !copy.isTombstone()
                        && !lookup().hasLater(key, storedAs(), offset));
    }

    /** Returns the first offset with at least the request's timestamp, whatever its key, or else the end. Blocks. */
    long firstAtTime(long timestampMs) throws IOException {
        if (firstAtTime < 0) {
            long end = snapshot.highWatermark();
            firstAtTime = snapshot.view().isEmpty()
                    ? end
                    : view().offsetForTimestamp(timestampMs, end)
                            .map(OffsetAndTimestamp::offset)
                            .orElse(end);
        }
        return firstAtTime;
    }

    @Override
    public String toString() {
        return "partition " + partition() + " of topic " + topicName;
    }
}
