package io.braid.protocol.scan;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;

/**
 * The stored batches that a scan found in one shard, in log order. Each is preceded by its partition (int32), its
 * {@link Kind} (int8) and the number of its offsets below the log start offset (int32). For a pattern, the
 * partition is an index into {@link #names}. Immutable.
 */
public final class ScannedBatches {
    public static final ScannedBatches EMPTY = new ScannedBatches(ByteBuffer.allocate(0), Matches.NONE);

    /** The number of bytes that precede each batch. */
    public static final int PREFIX_BYTES = 9;

    /** The visibility of a batch. Without {@code read_committed}, every batch is readable. */
    public enum Kind {
        /** A data batch to deliver, or a transaction marker. */
        READABLE(0),
        /** A data batch of an aborted transaction. */
        ABORTED(1),
        /** A batch at or after its partition's last stable offset. Only its header is sent. */
        UNSTABLE(2);

        private final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        private static Kind of(byte code) {
            return switch (code) {
                case 0 -> READABLE;
                case 1 -> ABORTED;
                case 2 -> UNSTABLE;
                default -> throw new MalformedException("unknown kind of scanned batch: " + code);
            };
        }

        private int sentBytes(ByteBuffer buffer, int at) {
            return this == UNSTABLE
                    ? BatchHeader.SIZE
                    : BatchHeader.LENGTH_PREFIX_SIZE + BatchHeader.batchLength(buffer, at);
        }
    }

    /** Receives batches. */
    public interface Visitor {
        /**
         * Visits one batch.
         *
         * @param firstOffset the batch's first offset that has not been deleted
         * @param batch a heap buffer that holds only the batch, and stays valid
         */
        void visit(int partition, Kind kind, long firstOffset, ByteBuffer batch);
    }

    private final ByteBuffer bytes;

    private final Matches names;

    private ScannedBatches(ByteBuffer bytes, Matches names) {
        this.bytes = bytes;
        this.names = names;
    }

    public Matches names() {
        return names;
    }

    public ScannedBatches withNames(Matches partitions) {
        return new ScannedBatches(bytes, partitions);
    }

    public int sizeInBytes() {
        return bytes.limit();
    }

    /** Visits only the partition of each batch. */
    public void forEachPartition(IntConsumer visitor) {
        int prefix = 0;
        while (prefix < bytes.limit()) {
            visitor.accept(bytes.getInt(prefix));
            int at = prefix + PREFIX_BYTES;
            prefix = at + Kind.of(bytes.get(prefix + Integer.BYTES)).sentBytes(bytes, at);
        }
    }

    public void forEach(Visitor visitor) {
        int prefix = 0;
        while (prefix < bytes.limit()) {
            int at = prefix + PREFIX_BYTES;
            Kind kind = Kind.of(bytes.get(prefix + Integer.BYTES));
            int size = kind.sentBytes(bytes, at);
            long firstOffset = BatchHeader.baseOffset(bytes, at) + bytes.getInt(at - Integer.BYTES);
            visitor.visit(bytes.getInt(prefix), kind, firstOffset, bytes.slice(at, size));
            prefix = at + size;
        }
    }

    void write(ByteWriter out) {
        out.writeSharedBytes(bytes);
        names.write(out);
    }

    static ScannedBatches read(ByteReader in) {
        return new ScannedBatches(ByteBuffer.wrap(in.readBytes()), Matches.read(in));
    }

    /** Collects batches. Owned by one thread. */
    public static final class Builder {
        private ByteBuffer buffer = ByteBuffer.allocate(0);
        private int expectedBytes;

        /** Makes the next growth of the buffer large enough for this many further bytes. */
        public void expect(int moreBytes) {
            expectedBytes = sizeInBytes() + moreBytes;
        }

        /** Frees the buffer's unused part if that exceeds the used part. */
        public void trim() {
            expectedBytes = 0;
            if (buffer.remaining() > buffer.position()) {
                buffer = ByteBuffer.allocate(buffer.position()).put(buffer.flip());
            }
        }

        /** Copies the batch at an index of a buffer. */
        public Builder add(int partition, Kind kind, long logStartOffset, ByteBuffer from, int at) {
            int size = kind.sentBytes(from, at);
            if (buffer.remaining() < PREFIX_BYTES + size) {
                buffer = ByteBuffer.allocate(Math.max(expectedBytes, 2 * buffer.position() + PREFIX_BYTES + size))
                        .put(buffer.flip());
            }
            int deleted = (int) Math.max(0, logStartOffset - BatchHeader.baseOffset(from, at));
            buffer.putInt(partition).put(kind.code).putInt(deleted);
            buffer.put(buffer.position(), from, at, size).position(buffer.position() + size);
            return this;
        }

        public int sizeInBytes() {
            return buffer.position();
        }

        public ScannedBatches build() {
            return sizeInBytes() == 0 ? EMPTY : new ScannedBatches(buffer.slice(0, sizeInBytes()), Matches.NONE);
        }
    }
}
