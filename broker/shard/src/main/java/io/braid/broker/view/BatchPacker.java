package io.braid.broker.view;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Repacks records from many small batches into a few batches with new offsets, or copies batches unchanged. New batches
 * have format v2, no compression and no producer id. Records are assembled in a small array that stays in the CPU
 * caches while it is filled, checksummed and copied into the response. Used by one thread, which must call
 * {@link #finish} or {@link #close}.
 */
final class BatchPacker implements AutoCloseable {
    /** The size at which a new batch is started. */
    private static final int FULL_BATCH_BYTES = 1 << 20;

    private static final int BLOCK_BYTES = 16 << 10;

    /** An upper bound on the size of a record's numeric fields, and of its source headers. */
    private static final int ROOM_BYTES = 512;

    /** The number of digits in the largest offset. */
    private static final int MAX_DIGITS = 19;

    private final ByteBufAllocator alloc;
    private final int maxBytes;
    private final int expectedBytes;
    private final byte[] digits = new byte[MAX_DIGITS];
    private final CRC32C crc = new CRC32C();

    /** Null until something is added. */
    private ByteBuf response;
    /** The bytes that have not been copied into the response yet. */
    private byte[] block;

    private int filled;

    // The open batch, if there is one.
    private int batch = -1;
    private long baseOffset;
    private long lastOffset;
    private long baseTimestamp;
    private long maxTimestamp;
    private int leaderEpoch;
    private int count;

    /**
     * Creates a packer for one response.
     *
     * @param maxBytes the size limit, which the first record may exceed
     * @param expectedBytes an estimate of the final size
     */
    BatchPacker(ByteBufAllocator alloc, int maxBytes, int expectedBytes) {
        this.alloc = alloc;
        this.maxBytes = maxBytes;
        this.expectedBytes = expectedBytes;
    }

    /** Returns whether nothing has been added. */
    boolean isEmpty() {
        return response == null;
    }

    private int size() {
        return response == null ? 0 : response.writerIndex() + filled;
    }

    /**
     * Adds a record.
     *
     * @param offset the record's new offset, which must be greater than all earlier ones
     * @param epoch the leader epoch in which it was appended
     * @param bytes contains the encoded record, without its length
     * @param from the position of its key, after the attributes, timestamp and offset
     * @param headers the source headers to add
     * @param sourceOffset the record's offset in its source partition
     * @return false if the record does not fit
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
        int replacedBytes = 0;
        for (int i = 0; i < ownHeaders; i++) {
            int start = numbers.position();
            if (!skipHeader(numbers, bytes, headers)) {
                allHeaders--;
                replacedBytes += numbers.position() - start;
            }
        }
        int fixed = 1
                + (behindValue - from)
                + RecordNumbers.size(allHeaders)
                + (to - firstHeader - replacedBytes)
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
        if (replacedBytes == 0) {
            put(bytes, firstHeader, to - firstHeader);
        } else {
            putKeptHeaders(bytes, firstHeader, to, headers);
        }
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

    private void putKeptHeaders(byte[] bytes, int from, int to, SourceHeaders headers) {
        VarintReader numbers = new VarintReader(bytes, from);
        for (int start = from; start < to; start = numbers.position()) {
            if (skipHeader(numbers, bytes, headers)) {
                put(bytes, start, numbers.position() - start);
            }
        }
    }

    /** Moves past one of a record's own headers, and returns whether the view keeps it. */
    private static boolean skipHeader(VarintReader numbers, byte[] bytes, SourceHeaders headers) {
        int keyBytes = numbers.readInt();
        int key = numbers.position();
        numbers.position(key + keyBytes);
        numbers.skipBytes();
        return !headers.replaces(bytes, key, keyBytes);
    }

    /** Writes the digits of a number at the end of the array and returns the index of the first one. */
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
            response.writeBytes(bytes, from, length);
        }
    }

    private void flush() {
        if (filled > 0) {
            crc.update(block, 0, filled);
            response.writeBytes(block, 0, filled);
            filled = 0;
        }
    }

    private ByteBuf response() {
        if (response == null) {
            response = alloc.directBuffer(Math.max(BatchHeader.SIZE, Math.min(expectedBytes, FULL_BATCH_BYTES)));
        }
        return response;
    }

    private void begin(long offset, int epoch, long timestamp) {
        end();
        if (block == null) {
            block = new byte[Math.max(2 * ROOM_BYTES, Math.min(expectedBytes, BLOCK_BYTES))];
        }
        batch = response().writerIndex();
        response.writeZero(BatchHeader.SIZE);
        crc.reset();
        baseOffset = offset;
        leaderEpoch = epoch;
        baseTimestamp = timestamp;
        maxTimestamp = timestamp;
        count = 0;
    }

    /** Writes the header of the open batch. */
    void end() {
        if (batch >= 0) {
            flush();
            BatchHeader.write(
                    response.nioBuffer(batch, BatchHeader.SIZE),
                    0,
                    response.writerIndex() - batch,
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
     * Adds a stored batch, changing only its base offset and leader epoch. Returns false if it does not fit.
     *
     * @param stored contains the batch at index {@code at}
     */
    boolean addBatch(long offset, int epoch, ByteBuffer stored, int at, int length) {
        int size = size();
        if (size > 0 && size + length > maxBytes) {
            return false;
        }
        end();
        int start = response().writerIndex();
        if (stored.hasArray()) {
            response.writeBytes(stored.array(), stored.arrayOffset() + at, length);
        } else {
            response.writeBytes(stored.slice(at, length));
        }
        ByteBuffer header = response.nioBuffer(start, BatchHeader.SIZE);
        BatchHeader.setBaseOffset(header, 0, offset);
        BatchHeader.setLeaderEpoch(header, 0, epoch);
        return true;
    }

    /** Adds an empty batch that advances the consumer to {@code endOffset}. */
    void skipTo(long fromOffset, long endOffset, int epoch) {
        end();
        for (long from = fromOffset; from < endOffset; ) {
            long last = Math.min(endOffset - 1, from + Integer.MAX_VALUE);
            int start = response().writerIndex();
            response.writeZero(BatchHeader.SIZE);
            BatchHeader.write(
                    response.nioBuffer(start, BatchHeader.SIZE), 0, BatchHeader.SIZE, from, epoch, last, -1, -1, 0);
            from = last + 1;
        }
    }

    /** Returns the batches, which the caller then owns. */
    FetchedRecords finish() {
        end();
        if (response == null) {
            return FetchedRecords.EMPTY;
        }
        if (response.capacity() > 2 * response.writerIndex()) {
            response.capacity(response.writerIndex()); // The response may wait a long time before it is sent.
        }
        FetchedRecords batches = FetchedRecords.of(List.of(new FetchedRecords.Bytes(response)));
        response = null;
        return batches;
    }

    /** Releases the batches, unless {@link #finish} has returned them. */
    @Override
    public void close() {
        if (response != null) {
            response.release();
        }
    }
}
