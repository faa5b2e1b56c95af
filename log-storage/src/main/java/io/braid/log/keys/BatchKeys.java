package io.braid.log.keys;

import io.braid.log.state.WouldBlockException;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Adds the keys of stored batches to a {@link KeyTail}. It needs constant memory for keys of any size. Owned by one thread. */
final class BatchKeys implements AutoCloseable {
    /** A call reads this many keys even if the tail is full, so a batch that has only one LSN is never split. */
    private static final int MIN_KEYS = 1 << 16;

    private static final int PIECE_BYTES = 64 * KeyHash.STEP_BYTES;

    /** The largest decompressed batch that a caller reads without blocking. */
    private static final int MAX_INLINE_BYTES = 64 << 10;

    private final KeyHash hash;
    private final Decompressor decompressor;
    private final boolean mayBlock;
    private final KeyTail tail;
    private final int tailLimit;
    private final BufferSupplier buffers = BufferSupplier.create();
    private byte[] piece;
    private ByteBuffer decompressed = ByteBuffer.allocate(0);
    private int position;

    BatchKeys(KeyHash hash, Decompressor decompressor, KeyTail tail, int tailLimit, boolean mayBlock) {
        this.decompressor = decompressor;
        this.mayBlock = mayBlock;
        this.hash = hash;
        this.tail = tail;
        this.tailLimit = tailLimit;
    }

    boolean isFull() {
        return tail.size() >= tailLimit;
    }

    /**
     * Adds the records of an array-backed batch from an offset on. A failure adds none.
     *
     * @return the offset to continue from, which is inside the batch if it has too many records
     * @throws IOException if the records are malformed, or their codec needs too much memory
     */
    long add(Uuid topic, int partition, ByteBuffer batch, int at, long fromOffset) throws IOException {
        int before = tail.size();
        int limit = Math.max(tailLimit, before + MIN_KEYS);
        try {
            if (BatchHeader.isControl(batch, at)) {
                return BatchHeader.lastOffset(batch, at) + 1;
            }
            ByteBuffer records = records(batch, at);
            if (records == null && !mayBlock) {
                throw new WouldBlockException();
            }
            return records != null
                    ? addPlain(tail.number(topic), partition, batch, at, records, fromOffset, limit)
                    : addStreamed(tail.number(topic), partition, batch, at, fromOffset, limit);
        } catch (WouldBlockException e) {
            throw e;
        } catch (IOException | IndexOutOfBoundsException | IllegalArgumentException | KafkaException e) {
            tail.truncate(before);
            throw new IOException(
                    "the batch at offset " + BatchHeader.baseOffset(batch, at) + " of partition " + partition
                            + " is unreadable: " + e.getMessage(),
                    e);
        }
    }

    /** Returns the uncompressed records in an array, or null if they must be streamed. */
    private ByteBuffer records(ByteBuffer batch, int at) {
        ByteBuffer data = batch.slice(at + BatchHeader.SIZE, BatchHeader.sizeInBytes(batch, at) - BatchHeader.SIZE);
        CompressionType codec = CompressionType.forId(BatchHeader.compression(batch, at));
        if (codec == CompressionType.NONE) {
            return data;
        }
        boolean done = decompressor.decompress(codec, data, mayBlock ? Integer.MAX_VALUE : MAX_INLINE_BYTES, plain -> {
            if (decompressed.capacity() < plain.remaining()) {
                decompressed = ByteBuffer.allocate(plain.remaining() + plain.remaining() / 4);
            }
            decompressed.clear().put(plain).flip();
        });
        return done ? decompressed : null;
    }

    private long addPlain(
            int topic, int partition, ByteBuffer batch, int at, ByteBuffer records, long fromOffset, int limit)
            throws IOException {
        byte[] bytes = records.array();
        long baseOffset = BatchHeader.baseOffset(batch, at);
        int batchEnd = records.arrayOffset() + records.limit();
        position = records.arrayOffset();
        for (int left = BatchHeader.count(batch, at); left > 0; left--) {
            long recordEnd = varint(bytes) + position;
            position++; // attributes
            varint(bytes); // timestamp
            long offset = baseOffset + varint(bytes);
            long keyBytes = varint(bytes);
            if (recordEnd > batchEnd || Math.max(0, keyBytes) > recordEnd - position) {
                throw new IOException("a record exceeds its declared size");
            }
            if (keyBytes >= 0 && offset >= fromOffset) {
                if (tail.size() == limit) {
                    return offset;
                }
                tail.add(topic, Entries.tag(hash.of(bytes, position, (int) keyBytes), partition), offset);
            }
            position = (int) recordEnd;
        }
        return BatchHeader.lastOffset(batch, at) + 1;
    }

    private long varint(byte[] bytes) {
        int at = position;
        long zigzag = 0;
        byte next;
        int shift = 0;
        do {
            next = bytes[at++];
            zigzag |= (next & 0x7FL) << shift;
            shift += 7;
        } while (next < 0);
        position = at;
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private long addStreamed(int topic, int partition, ByteBuffer batch, int at, long fromOffset, int limit)
            throws IOException {
        piece = piece == null ? new byte[PIECE_BYTES] : piece;
        try (RecordStream record = RecordStream.ofStored(batch, at, buffers)) {
            while (record.next()) {
                int keyBytes = record.readVarint();
                if (keyBytes < 0 || record.offset() < fromOffset) {
                    continue;
                }
                if (tail.size() == limit) {
                    return record.offset();
                }
                long state = hash.start();
                for (int left = keyBytes; left > 0; left -= PIECE_BYTES) {
                    record.read(piece, Math.min(left, PIECE_BYTES));
                    state = hash.update(state, piece, 0, Math.min(left, PIECE_BYTES));
                }
                tail.add(topic, Entries.tag(hash.finish(state, keyBytes), partition), record.offset());
            }
        }
        return BatchHeader.lastOffset(batch, at) + 1;
    }

    @Override
    public void close() {
        buffers.close();
    }
}
