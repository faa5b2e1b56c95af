package io.braid.protocol.network;

import io.braid.protocol.MessageEncoder;
import io.braid.protocol.records.FetchedRecords.FileRange;
import io.braid.protocol.records.FetchedRecords.WhenSent;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.FileRegion;
import io.netty.channel.MessageSizeEstimator;
import java.util.List;

/** Writes encoded frames to a channel. Stateless. */
@SuppressWarnings("FutureReturnValueIgnored") // channel failures are handled in exceptionCaught and channelInactive
final class FrameWriter {
    /**
     * Counts file ranges at their full length, so that the channel's watermarks apply to all data that the peer has not
     * read.
     */
    static final MessageSizeEstimator SIZES = () -> {
        MessageSizeEstimator.Handle buffers = DefaultMessageSizeEstimator.DEFAULT.newHandle();
        return message -> message instanceof FileRegion region
                ? (int) Math.min(Integer.MAX_VALUE, region.count())
                : buffers.size(message);
    };

    private FrameWriter() {}

    /**
     * Writes the last encoded frame without flushing. Must be called on the event loop. With TLS, the channel needs a
     * {@link TlsSender}.
     */
    static void write(ChannelHandlerContext context, MessageEncoder encoder) {
        List<Object> pieces = encoder.pieces();
        for (int i = 0; i < pieces.size(); i++) {
            Object piece = pieces.get(i);
            if (piece instanceof WhenSent sent) {
                context.write(Unpooled.EMPTY_BUFFER).addListener(done -> sent.release());
            } else if (piece instanceof FileRange range) {
                context.write(new FileRangeRegion(range), context.voidPromise());
            } else {
                context.write(piece, context.voidPromise());
            }
        }
        pieces.clear();
    }
}
