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
 * Passes outgoing data to TLS one slice at a time, each after the socket has accepted the previous one.
 *
 * <p>Netty's handler encrypts all pending data before it sends any. A 50 MB response would be in memory twice, stall
 * the event loop, and delay its first byte. With slices, files are read at the peer's pace, each slice stays in the CPU
 * cache from file to socket, and the peer decrypts while this side encrypts.
 *
 * <p>Data queued here counts toward the channel's watermarks. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // channel failures are handled in exceptionCaught and channelInactive
final class TlsSender extends ChannelOutboundHandlerAdapter {
    /** The size of a slice, which equals eight TLS records. */
    static final int SLICE_BYTES = 128 << 10;

    /** The number of slices after which the sender yields to the event loop's other connections. */
    private static final int SLICES_PER_TURN = 4;

    private ChannelHandlerContext context;
    /** Null while nothing is queued, which is the common case. */
    private PendingWriteQueue waiting;
    /** The bytes passed on since the last flush. */
    private int sliceBytes;
    /** Whether the queue is being sent, or will be without another flush. */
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
        for (int slices = 0; slices < SLICES_PER_TURN; slices++) {
            try {
                fillSlice();
            } catch (IOException | OutOfMemoryError e) { // the frame's length has already been sent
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
                taken.addListener(done -> resume(done.isSuccess()));
                return;
            }
        }
        resume(true);
    }

    /**
     * Continues in the next iteration of the event loop. The task is scheduled because Netty runs many submitted tasks
     * in a row.
     */
    private void resume(boolean taken) {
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

    /** Called when the connection has closed. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ignored) {
        if (waiting != null) {
            waiting.removeAndFailAll(new ClosedChannelException());
        }
    }
}
