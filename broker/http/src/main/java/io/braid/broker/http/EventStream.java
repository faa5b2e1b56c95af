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
 * Events on their way to a client (server-sent events). Whoever sends waits until the last piece is out, so that a slow reader costs one piece. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures of a channel close it
public final class EventStream {
    /** For a piece to get out; a reader that takes longer has to come again. */
    private static final long MAX_SECONDS = 120;

    private final Channel channel;
    private volatile BooleanSupplier allowed = () -> true;

    EventStream(Channel channel) {
        this.channel = channel;
    }

    /** Adds a condition that is checked before each piece. If it is false, the stream ends without that piece. */
    public synchronized void sendOnlyWhile(BooleanSupplier condition) {
        BooleanSupplier earlier = allowed;
        allowed = () -> earlier.getAsBoolean() && condition.getAsBoolean();
    }

    /** Sends a piece. The future completes once it is out, on the event loop; never when the client is gone. */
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

    /** Ends it; browsers come again by themselves. */
    public void end() {
        channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(ChannelFutureListener.CLOSE);
    }
}
