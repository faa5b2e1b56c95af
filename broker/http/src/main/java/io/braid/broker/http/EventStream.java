package io.braid.broker.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A stream of server-sent events to one client. The sender waits until the previous chunk has been written, so a slow
 * client holds at most one chunk in memory. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel failure closes the channel
public final class EventStream {
    /** The time allowed to write one chunk. A slower client is disconnected and must reconnect. */
    private static final long MAX_SECONDS = 120;

    private final Channel channel;
    private volatile BooleanSupplier allowed = () -> true;

    EventStream(Channel channel) {
        this.channel = channel;
    }

    /** Adds a condition that is checked before each chunk. If it is false, the stream ends without that chunk. */
    public synchronized void sendOnlyWhile(BooleanSupplier condition) {
        BooleanSupplier earlier = allowed;
        allowed = () -> earlier.getAsBoolean() && condition.getAsBoolean();
    }

    /**
     * Sends a chunk. The future completes on the event loop once the chunk is written. It never completes if the client
     * has disconnected.
     */
    public CompletableFuture<Void> send(byte[] text) {
        CompletableFuture<Void> out = new CompletableFuture<>();
        if (!allowed.getAsBoolean()) {
            end();
            return out;
        }
        Future<?> limit = channel.eventLoop().schedule(() -> channel.close(), MAX_SECONDS, TimeUnit.SECONDS);
        channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(text)))
                .addListener(sent -> {
                    limit.cancel(false);
                    if (sent.isSuccess()) {
                        out.complete(null);
                    } else {
                        channel.close();
                    }
                });
        return out;
    }

    public boolean closed() {
        return !channel.isOpen();
    }

    /** Runs the action once when either side has ended the stream. */
    public void onClose(Runnable action) {
        channel.closeFuture().addListener(closed -> action.run());
    }

    /** Ends the stream. Browsers reconnect automatically. */
    public void end() {
        channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(ChannelFutureListener.CLOSE);
    }
}
