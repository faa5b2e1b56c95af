package io.braid.log.keys;

import io.braid.log.erase.ErasedData;
import io.braid.log.erase.ErasedRecords;
import io.braid.log.read.PartitionView;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Drops the entries of erased records and topics. Owned by one thread; blocks. */
final class ErasedEntries implements RunMerge.Filter {
    private static final int MAX_CACHED_PARTITIONS = 1 << 16;
    private static final ByteBuffer NO_HEADERS = ByteBuffer.allocate(1);

    private final OpenIndex index;
    private final ErasedData erased;
    private Int2ObjectHashMap<Optional<ErasedRecords.InPartition>> partitions;
    private Uuid topic;
    private boolean byHeaders;

    /** The rule for the rest of the current series, or null if that stays. */
    private ErasedRecords.InPartition rule;

    ErasedEntries(OpenIndex index, ErasedData erased) {
        this.index = index;
        this.erased = erased;
    }

    @Override
    public boolean enter(Uuid next) throws IOException {
        topic = next;
        partitions = new Int2ObjectHashMap<>();
        byHeaders = erased.dependsOnHeaders(topic);
        if (!erased.erasesTopic(topic)) {
            return true;
        }
        index.addGap(topic); // A topic that is newer than the pass's view of the log is built again.
        return false;
    }

    @Override
    public RunMerge.Verdict judge(Block block, int row, boolean startsSeries) throws IOException {
        if (startsSeries) {
            if (partitions.size() == MAX_CACHED_PARTITIONS) {
                partitions.clear();
            }
            rule = partitions
                    .computeIfAbsent(
                            block.partition(row), (int at) -> erased.records().in(topic, at))
                    .orElse(null);
        }
        if (rule == null || block.offset(row) >= rule.endOffset()) {
            return RunMerge.Verdict.KEEP;
        }
        if (Names.isOfHeader(block.bytes, block.nameAt(row))) {
            return judgeHeader(block, row);
        }
        long offset = block.offset(row);
        boolean isLong = Names.hasReferences(block.bytes, block.nameAt(row), block.nameEnd(row));
        RecordCopy copy = isLong ? null : block.copy(row, false);
        byte[] key = isLong
                ? block.referencedKey(row)
                : Arrays.copyOfRange(block.bytes, block.nameAt(row) + Names.TERM_AT, block.nameEnd(row));
        // Without the key, only the log shows whether the record is left.
        PartitionView log = key != null
                ? null
                : erased.remaining(topic, block.partition(row))
                        .filter(view -> offset >= view.intactFrom() && offset < view.nextOffset())
                        .orElse(null);
        if ((key == null && log == null) || (byHeaders && copy == null)) {
            index.addGap(topic); // Only the log knows whether the record is left, so a build decides.
            return RunMerge.Verdict.DROP;
        }
        if (key == null ? isGone(log, offset) : isErased(key, offset, copy)) {
            return RunMerge.Verdict.DROP;
        }
        rule = byHeaders ? rule : null; // The erasure of a key removes the start of its series.
        return RunMerge.Verdict.KEEP;
    }

    private boolean isGone(PartitionView log, long offset) throws IOException {
        if (offset >= log.logStartOffset()) {
            return !LiveEntries.hasRecord(index, log, offset);
        }
        index.dependOn(erased.asOfLsn()); // A truncation can undo the log start offset.
        return true;
    }

    private RunMerge.Verdict judgeHeader(Block block, int row) throws IOException {
        if (byHeaders || block.copyBytes(row) == 0) {
            index.expect(topic, Set.of()); // Only the log knows whether the record is left, so a build decides.
            return RunMerge.Verdict.DROP;
        }
        byte[] key = block.referencedKey(row);
        return key != null && isErased(key, block.offset(row), null) ? RunMerge.Verdict.DROP : RunMerge.Verdict.KEEP;
    }

    /** Tests a batch that has only this record, without its value. The copy may be null. */
    private boolean isErased(byte[] key, long offset, RecordCopy copy) throws IOException {
        ByteBuffer headers = copy == null ? NO_HEADERS.duplicate() : copy.headers();
        int keyBytes = key.length;
        // The attributes, both deltas and the null value take one byte each.
        int size = 4 + ByteUtils.sizeOfVarint(keyBytes) + keyBytes + headers.remaining();
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE + ByteUtils.sizeOfVarint(size) + size);
        ByteUtils.writeVarint(size, batch.position(BatchHeader.SIZE));
        ByteUtils.writeVarint(keyBytes, batch.put(new byte[3]));
        ByteUtils.writeVarint(-1, batch.put(key));
        batch.put(headers).clear();
        long timestampMs = copy == null ? -1 : copy.timestampMs();
        BatchHeader.write(batch, 0, batch.limit(), offset, -1, offset, timestampMs, timestampMs, 1);
        try (RecordInput record = RecordInput.ofStored(batch, 0, BufferSupplier.NO_CACHING)) {
            return record.next() && rule.test().isErased(record);
        }
    }
}
