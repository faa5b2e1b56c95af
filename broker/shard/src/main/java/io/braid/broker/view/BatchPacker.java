package io.braid.broker.view;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Packs records from many small batches into few, under offsets of their own; or takes batches over as they are. What it makes has format v2, no codec and no
 * producer. Records are put together in a small array, which stays in the processor's caches while it is filled, checksummed and copied into the answer. Used
 * by one thread; ends with {@link #finish} or {@link #drop}.
 */
final class BatchPacker {
    /** A batch that has as much is followed by another one. */
    private static final int FULL_BATCH_BYTES = 1 << 20;

    private static final int BLOCK_BYTES = 16 << 10;

    /** More than the numbers of a record take, and more than where it comes from does. */
    private static final int ROOM_BYTES = 512;

    /** Digits of the greatest offset. */
    private static final int MAX_DIGITS = 19;

    private final ByteBufAllocator alloc;
    private final int maxBytes;
    private final int expectedBytes;
    private final byte[] digits = new byte[MAX_DIGITS];
    private final CRC32C crc = new CRC32C();

    /** Null as long as nothing was taken. */
    private ByteBuf answer;
    /** What follows in the answer. */
    private byte[] block;

    private int filled;

    // The batch that takes records, if there is one.
    private int batch = -1;
    private long baseOffset;
    private long lastOffset;
    private long baseTimestamp;
    private long maxTimestamp;
    private int leaderEpoch;
    private int count;

    /**
     * For one answer.
     *
     * @param maxBytes after which nothing more is taken; the first record is, however large it is
     * @param expectedBytes how large it may get, as far as that can be guessed
     */
    BatchPacker(ByteBufAllocator alloc, int maxBytes, int expectedBytes) {
        this.alloc = alloc;
        this.maxBytes = maxBytes;
        this.expectedBytes = expectedBytes;
    }

    /** Whether nothing was taken. */
    boolean isEmpty() {
        return answer == null;
    }

    private int size() {
        return answer == null ? 0 : answer.writerIndex() + filled;
    }

    /**
     * Adds a record.
     *
     * @param offset that it gets, above those before
     * @param epoch of the leader that appended it
     * @param bytes hold the record as it is encoded, after its length
     * @param from where its key begins, which is behind its attributes, timestamp and offset
     * @param headers of where it comes from
     * @param sourceOffset where it comes from
     * @return false when there is no room for it
     */
    boolean add(
            long offset,
            int epoch,
            long timestamp,
            byte[] bytes,
            int from,
            int to,
            SourceHeaders headers,
            long sourceOffset) {
        VarintReader numbers = new VarintReader(bytes, from);
        numbers.skipBytes();
        numbers.skipBytes();
        int behindValue = numbers.position();
        int ownHeaders = numbers.readInt();
        int firstHeader = numbers.position();
        boolean saysSource = headers.count() > 0;
        int digitsFrom = saysSource ? digits(sourceOffset) : MAX_DIGITS;
        int allHeaders = ownHeaders + headers.count();
        int fixed = 1
                + (behindValue - from)
                + RecordNumbers.size(allHeaders)
                + (to - firstHeader)
                + (saysSource ? headers.size() + 1 + MAX_DIGITS - digitsFrom : 0);
        int size = size();
        if (size > 0 && size + fixed + BatchHeader.SIZE > maxBytes) {
            return false;
        }
        if (batch < 0
                || epoch != leaderEpoch
                || offset - baseOffset > Integer.MAX_VALUE
                || size - batch > FULL_BATCH_BYTES) {
            begin(offset, epoch, timestamp);
        }
        int offsetDelta = (int) (offset - baseOffset);
        long timestampDelta = timestamp - baseTimestamp;
        makeRoom();
        int at = RecordNumbers.write(
                fixed + RecordNumbers.size(timestampDelta) + RecordNumbers.size(offsetDelta), block, filled);
        block[at++] = 0;
        at = RecordNumbers.write(timestampDelta, block, at);
        filled = RecordNumbers.write(offsetDelta, block, at);
        put(bytes, from, behindValue - from);
        makeRoom();
        filled = RecordNumbers.write(allHeaders, block, filled);
        put(bytes, firstHeader, to - firstHeader);
        if (saysSource) {
            put(headers.bytes(), 0, headers.size());
            makeRoom();
            filled = RecordNumbers.write(MAX_DIGITS - digitsFrom, block, filled);
            put(digits, digitsFrom, MAX_DIGITS - digitsFrom);
        }
        count++;
        lastOffset = offset;
        maxTimestamp = Math.max(maxTimestamp, timestamp);
        return true;
    }

    /** Writes a number's digits to the end of the array; returns where they begin. */
    private int digits(long number) {
        int at = MAX_DIGITS;
        long left = number;
        do {
            long rest = left / 10;
            digits[--at] = (byte) ('0' + left - 10 * rest);
            left = rest;
        } while (left > 0);
        return at;
    }

    private void makeRoom() {
        if (block.length - filled < ROOM_BYTES) {
            flush();
        }
    }

    private void put(byte[] bytes, int from, int length) {
        if (length <= block.length - filled) {
            System.arraycopy(bytes, from, block, filled, length);
            filled += length;
        } else {
            flush();
            crc.update(bytes, from, length);
            answer.writeBytes(bytes, from, length);
        }
    }

    private void flush() {
        if (filled > 0) {
            crc.update(block, 0, filled);
            answer.writeBytes(block, 0, filled);
            filled = 0;
        }
    }

    private ByteBuf answer() {
        if (answer == null) {
            answer = alloc.directBuffer(Math.max(BatchHeader.SIZE, Math.min(expectedBytes, FULL_BATCH_BYTES)));
        }
        return answer;
    }

    private void begin(long offset, int epoch, long timestamp) {
        end();
        if (block == null) {
            block = new byte[Math.max(2 * ROOM_BYTES, Math.min(expectedBytes, BLOCK_BYTES))];
        }
        batch = answer().writerIndex();
        answer.writeZero(BatchHeader.SIZE);
        crc.reset();
        baseOffset = offset;
        leaderEpoch = epoch;
        baseTimestamp = timestamp;
        maxTimestamp = timestamp;
        count = 0;
    }

    /** Writes the header of the batch that took records. */
    private void end() {
        if (batch >= 0) {
            flush();
            BatchHeader.write(
                    answer.nioBuffer(batch, BatchHeader.SIZE),
                    0,
                    answer.writerIndex() - batch,
                    baseOffset,
                    leaderEpoch,
                    lastOffset,
                    baseTimestamp,
                    maxTimestamp,
                    count,
                    (int) crc.getValue());
            batch = -1;
        }
    }

    /**
     * Adds a batch as it is stored, but for its offset; false when there is no room for it.
     *
     * @param stored holds it at an index
     */
    boolean addWhole(long offset, ByteBuffer stored, int at, int length) {
        int size = size();
        if (size > 0 && size + length > maxBytes) {
            return false;
        }
        end();
        int start = answer().writerIndex();
        if (stored.hasArray()) {
            answer.writeBytes(stored.array(), stored.arrayOffset() + at, length);
        } else {
            answer.writeBytes(stored.slice(at, length));
        }
        BatchHeader.setBaseOffset(answer.nioBuffer(start, Long.BYTES), 0, offset);
        return true;
    }

    /** Adds a batch without records: who reads it goes on at {@code endOffset}. */
    void passTo(long fromOffset, long endOffset, int epoch) {
        end();
        for (long from = fromOffset; from < endOffset; ) {
            long last = Math.min(endOffset - 1, from + Integer.MAX_VALUE);
            int start = answer().writerIndex();
            answer.writeZero(BatchHeader.SIZE);
            BatchHeader.write(
                    answer.nioBuffer(start, BatchHeader.SIZE), 0, BatchHeader.SIZE, from, epoch, last, -1, -1, 0);
            from = last + 1;
        }
    }

    /** The batches; owned by the caller. */
    FetchedRecords finish() {
        end();
        if (answer == null) {
            return FetchedRecords.EMPTY;
        }
        if (answer.capacity() > 2 * answer.writerIndex()) {
            answer.capacity(answer.writerIndex()); // it may wait long until it is sent
        }
        return FetchedRecords.of(List.of(new FetchedRecords.Bytes(answer)));
    }

    void drop() {
        if (answer != null) {
            answer.release();
        }
    }
}
