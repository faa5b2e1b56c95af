package io.braid.protocol.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.TimeUnit;

/**
 * Hands what a connection sends to its TLS a slice at a time, each when the socket has taken the one before.
 *
 * <p>Netty's handler encrypts all that it has before it sends any of it. An answer of 50 MB would be in memory twice, hold up the event loop,
 * and keep its reader waiting for the first byte. This way files are read as the peer takes them, a slice stays in the processor's caches from
 * the file to the socket, and the peer decrypts while this side encrypts.
 *
 * <p>What waits here counts for the channel's watermarks. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures of a channel come to exceptionCaught and channelInactive
final class TlsSender extends ChannelOutboundHandlerAdapter {
    /** Eight records of TLS. */
    static final int SLICE_BYTES = 128 << 10;

    /** After so many the other connections of the event loop have their turn. */
    private static final int SLICES_A_TURN = 4;

    private ChannelHandlerContext context;
    /** Null while nothing waits, as with most connections at most times. */
    private PendingWriteQueue waiting;
    /** Handed on since the last flush. */
    private int sliceBytes;
    /** Whether what waits is being sent, or will be without another flush. */
    private boolean sending;

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void write(ChannelHandlerContext ignored, Object message, ChannelPromise promise) {
        if (waiting == null && message instanceof ByteBuf bytes && bytes.readableBytes() <= SLICE_BYTES - sliceBytes) {
            sliceBytes += bytes.readableBytes();
            context.write(bytes, promise);
            return;
        }
        if (waiting == null) {
            waiting = new PendingWriteQueue(context);
        }
        waiting.add(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext ignored) {
        if (waiting == null) {
            flushSlice();
        } else if (!sending) {
            sending = true;
            send();
        }
    }

    private void send() {
        for (int slices = 0; slices < SLICES_A_TURN; slices++) {
            try {
                fillSlice();
            } catch (IOException | OutOfMemoryError e) { // the length of the frame was announced
                context.fireExceptionCaught(e);
                context.close();
                return;
            }
            if (waiting.isEmpty()) {
                waiting = null;
                sending = false;
                flushSlice();
                return;
            }
            ChannelFuture taken = context.write(Unpooled.EMPTY_BUFFER);
            flushSlice();
            if (!taken.isSuccess()) {
                taken.addListener(done -> goOn(done.isSuccess()));
                return;
            }
        }
        goOn(true);
    }

    /** In the next pass of the event loop: Netty runs tasks that are merely submitted many in a row. */
    private void goOn(boolean taken) {
        if (taken) {
            context.executor().schedule(this::send, 0, TimeUnit.NANOSECONDS);
        } else {
            context.close();
        }
    }

    private void fillSlice() throws IOException {
        while (!waiting.isEmpty() && sliceBytes < SLICE_BYTES) {
            int room = SLICE_BYTES - sliceBytes;
            if (waiting.current() instanceof FileRangeRegion range) {
                ByteBuf bytes = range.read(context.alloc(), room);
                sliceBytes += bytes.readableBytes();
                context.write(bytes, range.transferred() < range.count() ? context.voidPromise() : waiting.remove());
                continue;
            }
            ByteBuf bytes = (ByteBuf) waiting.current();
            sliceBytes += Math.min(room, bytes.readableBytes());
            if (bytes.readableBytes() <= room) {
                waiting.removeAndWrite();
            } else {
                context.write(bytes.readRetainedSlice(room), context.voidPromise());
            }
        }
    }

    private void flushSlice() {
        sliceBytes = 0;
        context.flush();
    }

    /** The connection has ended. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ignored) {
        if (waiting != null) {
            waiting.removeAndFailAll(new ClosedChannelException());
        }
    }
}
