package io.braid.broker.view;

import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.OrderedBatch;
import io.braid.log.table.FillerBatch;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Copies a view's batches, in log order, into one response. Used by one thread. */
final class ViewPass implements LogOrderReader.Sink {
    private static final int FIRST_BUFFER_BYTES = 4096;

    /** A queue sends a larger record in a separate batch, so that a worker that cannot decode it still gets those of other tenants. */
    private static final int SEPARATE_BYTES = 16 << 10;

    private final SharedLogSnapshot sharedLog;
    private final BatchPacker packer;
    private final ViewTopics topics;
    private final LogStarts.Reader starts;
    private final ViewTransactions transactions;
    private final boolean asStored;
    private final OffsetSelection selection;
    private final BufferSupplier buffers = BufferSupplier.create();
    private final SourceHeaders headers = new SourceHeaders();

    /** Holds the current record of a compressed batch. */
    private byte[] decompressed = new byte[0];

    private long nextOffset;
    private long firstFound = -1;
    private long lastFiller = -1;
    private boolean stopped;
    private boolean held;

    // The state of the current batch.
    private long firstOffset;
    private int leaderEpoch;
    private long baseOffset;
    private long baseTimestamp;
    /** The timestamp of all its records if the broker set it, otherwise -1. */
    private long appendTime;

    private long logStart;

    /**
     * Creates a pass for one response.
     *
     * @param starts the log start offsets, below which records are deleted
     * @param fromOffset the offset of the first requested record
     *
     */
    ViewPass(
            SharedLogSnapshot sharedLog,
            BatchPacker packer,
            ViewTopics topics,
            LogStarts.Reader starts,
            long fromOffset,
            ViewTransactions transactions,
            boolean asStored,
            OffsetSelection selection) {
        this.sharedLog = sharedLog;
        this.packer = packer;
        this.topics = topics;
        this.starts = starts;
        this.nextOffset = fromOffset;
        this.transactions = transactions;
        this.asStored = asStored;
        this.selection = selection;
    }

    /** Returns the offset after the last copied record. */
    long nextOffset() {
        return nextOffset;
    }

    /** Returns the offset of the first batch with visible records, or -1. */
    long firstFound() {
        return firstFound;
    }

    /** Returns the last offset of the last filler that stands for given-up records of the view, or -1. */
    long lastFiller() {
        return lastFiller;
    }

    /** Returns whether the pass stopped before a record at or after {@link #nextOffset}. */
    boolean isStopped() {
        return stopped;
    }

    /** Returns whether it stopped because of an open transaction. */
    boolean isHeld() {
        return held;
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean take(OrderedBatch next) throws IOException {
        ByteBuffer stored = next.bytes();
        int at = next.at();
        boolean filler = FillerBatch.isMarker(stored, at);
        if ((BatchHeader.isControl(stored, at) && !filler) || !topics.contains(next.topicIdMsb(), next.topicIdLsb())) {
            return true;
        }
        logStart = starts.of(next.topicIdMsb(), next.topicIdLsb(), next.partition());
        if (BatchHeader.lastOffset(stored, at) < logStart) {
            return true;
        }
        if (filler) {
            lastFiller = next.endOffset() - 1;
            return true;
        }
        ViewTransactions.Outcome outcome = transactions.of(next, topics);
        if (outcome == ViewTransactions.Outcome.OPEN) {
            held = true;
            return stop(next.offset());
        }
        if (outcome != ViewTransactions.Outcome.COMMITTED) {
            return true;
        }
        firstFound = firstFound < 0 ? next.offset() : firstFound;
        leaderEpoch = sharedLog.epochOf(next);
        long behind = next.endOffset();
        OrderedBatch visible = sharedLog.erasures().hideIn(next);
        stored = visible.bytes();
        at = visible.at();
        if (BatchHeader.isControl(stored, at)) {
            return true; // A stream's marker has replaced the erased records.
        }
        boolean whole = asStored && selection == OffsetSelection.ALL && BatchHeader.baseOffset(stored, at) >= logStart;
        boolean taken = whole
                ? packer.addBatch(next.offset(), leaderEpoch, stored, at, visible.sizeBytes())
                : takeRecords(visible);
        if (!taken) {
            return stop(Math.max(nextOffset, next.offset()));
        }
        nextOffset = behind;
        return true;
    }

    private boolean stop(long at) {
        stopped = true;
        nextOffset = Math.max(nextOffset, at);
        return false;
    }

    private boolean takeRecords(OrderedBatch next) throws IOException {
        ByteBuffer stored = next.bytes();
        int at = next.at();
        firstOffset = next.offset();
        if (!asStored) {
            topics.setSource(headers, next.partition());
        }
        baseOffset = BatchHeader.baseOffset(stored, at);
        baseTimestamp = BatchHeader.baseTimestamp(stored, at);
        appendTime = BatchHeader.isLogAppendTime(stored, at) ? BatchHeader.maxTimestamp(stored, at) : -1;
        return BatchHeader.compression(stored, at) == 0 ? takePlain(stored, at) : takeCompressed(next);
    }

    private boolean takePlain(ByteBuffer batch, int at) {
        VarintReader numbers = new VarintReader(batch.array(), batch.arrayOffset() + at + BatchHeader.SIZE);
        for (int left = BatchHeader.count(batch, at); left > 0; left--) {
            int length = numbers.readInt();
            int end = numbers.position() + length;
            numbers.position(numbers.position() + 1); // attributes
            long timestampDelta = numbers.readLong();
            int offsetDelta = numbers.readInt();
            long timestamp = appendTime >= 0 ? appendTime : baseTimestamp + timestampDelta;
            if (isWanted(offsetDelta) && !add(offsetDelta, timestamp, batch.array(), numbers.position(), end)) {
                return false;
            }
            numbers.position(end);
        }
        return true;
    }

    private boolean takeCompressed(OrderedBatch next) throws IOException {
        LargeRecord large = null;
        try (RecordInput record = RecordInput.ofStored(next.bytes(), next.at(), buffers)) {
            while (large == null && record.next()) {
                if (!isWanted(record.offsetDelta())) {
                    continue;
                }
                int length = record.remaining();
                if (length <= LargeRecord.MIN_BYTES && Decompression.tryReserve(length)) {
                    try {
                        byte[] bytes = buffer(length);
                        record.read(bytes, length);
                        if (!add(record.offsetDelta(), record.timestamp(), bytes, 0, length)) {
                            return false;
                        }
                    } finally {
                        Decompression.release(length);
                    }
                } else if (packer.isEmpty()) {
                    large = LargeRecord.measure(record, headers);
                } else {
                    return false; // the next response starts with it
                }
            }
        }
        if (large == null) {
            return true;
        }
        ByteBuffer batch = large.toBatch(next.bytes(), next.at(), headers, buffers);
        long offset = firstOffset + large.offsetDelta();
        packer.addBatch(offset, leaderEpoch, batch, 0, batch.limit());
        selection.onFound(offset, offset);
        nextOffset = offset + 1;
        return false; // a large record ends the response
    }

    /** Returns a buffer for a record. The pass keeps only one that is too small to count against the budget. */
    private byte[] buffer(int length) {
        if (length > Decompression.UNCOUNTED_BYTES) {
            return new byte[length];
        }
        if (decompressed.length < length) {
            decompressed = new byte[Math.max(FIRST_BUFFER_BYTES, length)];
        }
        return decompressed;
    }

    private boolean isWanted(int offsetDelta) {
        long offset = firstOffset + offsetDelta;
        return offset >= nextOffset && baseOffset + offsetDelta >= logStart && selection.ceiling(offset) == offset;
    }

    /** Adds a record whose key starts at {@code from}; returns false if the response is full. */
    @SuppressWarnings("ReferenceEquality")
    private boolean add(int offsetDelta, long timestamp, byte[] bytes, int from, int to) {
        long offset = firstOffset + offsetDelta;
        boolean separate = selection != OffsetSelection.ALL && to - from > SEPARATE_BYTES;
        if (separate) {
            packer.end();
        }
        boolean taken = packer.add(offset, leaderEpoch, timestamp, bytes, from, to, headers, baseOffset + offsetDelta);
        if (separate) {
            packer.end();
        }
        if (taken) {
            selection.onFound(offset, offset);
            nextOffset = offset + 1;
        }
        return taken;
    }
}
