package io.braid.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.function.IntConsumer;

/**
 * Withholds input from the HTTP decoder while a request is in flight. Decoded requests need many times the memory of
 * their bytes, so pipelined requests wait here, or in the socket, and reach the decoder in small slices. Owned by the
 * event loop of its connection.
 */
final class ReadGate extends ChannelDuplexHandler {
    private static final int SLICE_BYTES = 1 << 10;

    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>(2);
    private final IntConsumer onSlice;
    private final Runnable onInputEnd;
    private ChannelHandlerContext context;
    private boolean paused;
    private boolean watching;
    private boolean draining;
    private boolean inputEnded;

    /**
     * @param onSlice receives the size of each slice before the decoder does
     * @param onInputEnd runs after a half-close. The gate closes the connection once the decoder needs further input
     */
    ReadGate(IntConsumer onSlice, Runnable onInputEnd) {
        this.onInputEnd = onInputEnd;
        this.onSlice = onSlice;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    /** @param watch whether to keep reading until the next input arrives, because only a read detects a disconnect */
    void pause(boolean watch) {
        paused = true;
        watching = watch && waiting.isEmpty() && !inputEnded;
        context.channel().config().setAutoRead(watching);
    }

    /** Sends bytes that are already encoded. The gate precedes the HTTP encoder, so they bypass it. */
    ChannelFuture write(ByteBuf encoded) {
        return context.writeAndFlush(encoded);
    }

    void resume() {
        paused = false;
        drain();
    }

    @Override
    public void channelRead(ChannelHandlerContext ignored, Object message) {
        waiting.add((ByteBuf) message);
        if (paused) {
            pause(false);
        }
        drain();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ignored, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            onInputEnd.run();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    boolean inputEnded() {
        return inputEnded;
    }

    /** Drops the reads that the decoder requests on its own while the gate is paused. */
    @Override
    public void read(ChannelHandlerContext ignored) {
        if (!paused || watching) {
            context.read();
        }
    }

    private void drain() {
        if (draining) {
            return;
        }
        draining = true;
        try {
            while (!paused && !waiting.isEmpty()) {
                ByteBuf first = waiting.element();
                ByteBuf slice =
                        first.readableBytes() > SLICE_BYTES ? first.readRetainedSlice(SLICE_BYTES) : waiting.remove();
                onSlice.accept(slice.readableBytes());
                context.fireChannelRead(slice);
            }
        } finally {
            draining = false;
        }
        if (!paused && inputEnded) {
            var unused = context.close();
        } else if (!paused) {
            context.channel().config().setAutoRead(true);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ignored) {
        while (!waiting.isEmpty()) {
            waiting.remove().release();
        }
    }
}
