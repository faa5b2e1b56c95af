package io.braid.protocol.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/** Lets a connection's {@link FrameReader} choose the buffer for each socket read. */
final class FrameAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    private final FrameReader reader;

    FrameAllocator(FrameReader reader) {
        this.reader = reader;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public ByteBuf allocate(ByteBufAllocator allocator) {
                return reader.allocate(allocator);
            }

            @Override
            public int guess() {
                return 0; // used only by the overridden allocate
            }
        };
    }
}
