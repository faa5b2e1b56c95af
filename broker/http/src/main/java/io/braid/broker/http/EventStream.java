package io.braid.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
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

    private static final int MAX_COPIED_BYTES = 8 << 10;
    private static final int CRLF = '\r' << 8 | '\n';

    private final Channel channel;
    private final ReadGate chunked;
    private volatile BooleanSupplier allowed = () -> true;
    private volatile boolean ended;
    private boolean insideEvent; // owned by the event loop

    /** @param chunked the gate of an HTTP/1.1 connection, or null for another version */
    EventStream(Channel channel, ReadGate chunked) {
        this.chunked = chunked;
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
        onLoop(() -> {
            endIfDenied();
            if (!ended) {
                limit(write(text)).addListener(sent -> {
                    if (sent.isSuccess()) {
                        out.complete(null);
                    } else {
                        channel.close();
                    }
                });
            }
        });
        return out;
    }

    /** Like {@link #send(byte[])}, but requests each part of the chunk after the previous one is written. Call it on the event loop. */
    public CompletableFuture<Void> send(Iterator<byte[]> parts) {
        CompletableFuture<Void> written = send(parts.next());
        insideEvent = parts.hasNext();
        return insideEvent ? written.thenComposeAsync(sent -> send(parts), channel.eventLoop()) : written;
    }

    /** Ends the stream if a condition of {@link #sendOnlyWhile} is false. */
    private void endIfDenied() {
        if (!allowed.getAsBoolean()) {
            end();
        }
    }

    /** Frames a small chunk itself, because Netty's encoder writes three buffers for each reader. */
    private ChannelFuture write(byte[] text) {
        if (chunked == null || text.length == 0 || text.length > MAX_COPIED_BYTES) {
            return channel.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(text)));
        }
        String size = Integer.toHexString(text.length);
        ByteBuf frame = channel.alloc().ioBuffer(size.length() + text.length + 2 * Short.BYTES);
        ByteBufUtil.writeAscii(frame, size);
        return chunked.write(frame.writeShort(CRLF).writeBytes(text).writeShort(CRLF));
    }

    private ChannelFuture limit(ChannelFuture write) {
        if (!write.isDone()) {
            Future<?> limit = channel.eventLoop().schedule(() -> channel.close(), MAX_SECONDS, TimeUnit.SECONDS);
            write.addListener(sent -> limit.cancel(false));
        }
        return write;
    }

    private void onLoop(Runnable step) {
        if (channel.eventLoop().inEventLoop()) {
            step.run();
            return;
        }
        try {
            channel.eventLoop().execute(step);
        } catch (RejectedExecutionException e) {
            ended = true; // the listener is closed, and the connection with it
        }
    }

    public boolean closed() {
        return ended || !channel.isOpen();
    }

    /** Runs the action once when either side has ended the stream. */
    public void onClose(Runnable action) {
        channel.closeFuture().addListener(closed -> action.run());
    }

    /** Ends the stream. Browsers reconnect automatically. */
    public void end() {
        onLoop(() -> {
            if (insideEvent) {
                ended = true;
                channel.close(); // after a regular end, a client could take the partial event for a whole one
            } else if (!ended) {
                ended = true;
                limit(channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT))
                        .addListener(ChannelFutureListener.CLOSE);
            }
        });
    }
}
