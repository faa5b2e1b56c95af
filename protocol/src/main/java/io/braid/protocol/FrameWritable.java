package io.braid.protocol;

import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.record.internal.BaseRecords;

/**
 * Writes a message as a list of pieces: buffers and file ranges that are sent in order. All fields go into one buffer,
 * the head, which is split wherever records are inserted.
 *
 * <p>Small records are copied into the buffer, because a separate piece costs more than the copy. Owned by one thread.
 */
final class FrameWritable extends ByteBufferAccessor {
    /** Records and zero-copy bytes up to this size are copied. */
    static final int MAX_COPIED_BYTES = 2048;

    private final ByteBuf head;
    private final int origin; // position of the head's first byte in the buffer
    private final List<Object> pieces;
    private int cutFrom; // position in the buffer after the last split
    private long detachedBytes;

    /**
     * Starts a frame.
     *
     * @param head an empty buffer with a capacity of {@link Sizes#sizeExcludingZeroCopy}
     * @param pieces an empty list that receives ByteBufs, FileRanges and WhenSents, each with one reference for the
     *     caller
     */
    FrameWritable(ByteBuf head, List<Object> pieces) {
        super(head.internalNioBuffer(0, head.capacity()));
        this.head = head;
        this.origin = buffer().position();
        this.pieces = pieces;
        this.cutFrom = origin;
    }

    /** Computes sizes with the same copy threshold as {@link FrameWritable}. */
    static final class Sizes extends MessageSizeAccumulator {
        @Override
        public void addZeroCopyBytes(int size) {
            if (size <= MAX_COPIED_BYTES) {
                addBytes(size);
            } else {
                super.addZeroCopyBytes(size);
            }
        }
    }

    /** Completes the last piece and passes ownership of the head to the pieces. Returns their total size in bytes. */
    long finish() {
        long written = detachedBytes + (buffer().position() - origin);
        if (pieces.isEmpty()) {
            head.setIndex(0, buffer().position() - origin);
            pieces.add(head);
        } else {
            cut();
            head.release();
        }
        return written;
    }

    private void cut() {
        int length = buffer().position() - cutFrom;
        if (length > 0) {
            pieces.add(head.retainedSlice(cutFrom - origin, length));
            cutFrom = buffer().position();
        }
    }

    @Override
    public void writeRecords(BaseRecords records) {
        if (records instanceof FetchedRecords fetched) {
            if (fetched.sizeInBytes() > 0 && !fetched.takeOver()) {
                throw new IllegalStateException("the records were already sent or released");
            }
            List<FetchedRecords.Part> parts = fetched.parts();
            boolean copy = fetched.sizeInBytes() <= MAX_COPIED_BYTES;
            for (int i = 0; i < parts.size(); i++) {
                writePart(parts.get(i), copy);
            }
        } else {
            super.writeRecords(records);
        }
    }

    private void writePart(FetchedRecords.Part part, boolean copy) {
        int size = part.size();
        if (part instanceof FetchedRecords.WhenSent && !copy) {
            pieces.add(part);
        } else if (size == 0) {
            part.release();
        } else if (part instanceof FetchedRecords.Bytes bytes) {
            ByteBuf buffer = bytes.buffer();
            if (copy) {
                ByteBuffer out = buffer();
                int limit = out.limit();
                out.limit(out.position() + size);
                buffer.getBytes(buffer.readerIndex(), out);
                out.limit(limit);
                buffer.release();
            } else {
                detach(buffer, size);
            }
        } else {
            detach(part, size);
        }
    }

    private void detach(Object piece, int size) {
        cut();
        pieces.add(piece);
        detachedBytes += size;
    }

    @Override
    public void writeByteBuffer(ByteBuffer buffer) {
        int size = buffer.remaining();
        if (size <= MAX_COPIED_BYTES) {
            buffer().put(buffer.duplicate());
        } else {
            detach(Unpooled.wrappedBuffer(buffer), size);
        }
    }
}
