package io.braid.log.segment;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/**
 * Mapped bytes of a segment file. The file and its mapping are retained as long as this buffer or any slice of it is
 * referenced. The creator owns one reference.
 */
public final class MappedRun extends CompositeByteBuf {
    private final SegmentFile file;

    /**
     * Wraps a range of the mapping and retains the file.
     *
     * @param bytes a range of the file's mapping
     */
    public MappedRun(ByteBufAllocator alloc, SegmentFile file, ByteBuffer bytes) {
        super(alloc, true, 1);
        file.retain();
        this.file = file;
        addComponent(true, Unpooled.wrappedBuffer(bytes));
    }

    @Override
    protected void deallocate() {
        super.deallocate();
        file.release();
    }
}
