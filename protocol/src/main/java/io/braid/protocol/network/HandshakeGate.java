package io.braid.protocol.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Supplier;

/**
 * Delays the TLS handshake of a new connection. It buffers the ClientHello until the connection's turn in the
 * {@link HandshakeQueue}, and only then adds Netty's TLS handler after itself. Later handshake messages do not wait. The
 * gate removes itself when the handshake completes.
 *
 * <p>It fires {@link HandshakeTurn} events to the following handlers, which enforce the client's timeout. Owned by the
 * event loop.
 */
final class HandshakeGate extends ChannelInboundHandlerAdapter {
    /** The buffer limit for the ClientHello. Once it is reached, reading pauses until the handshake starts. */
    static final int MAX_HELLO_BYTES = 16 << 10;

    private final HandshakeQueue line;
    private final Supplier<SslContext> contexts;
    private final Runnable turn = this::begin; // the same instance must be used to join and to leave
    private ChannelHandlerContext context;
    private ByteBuf hello = Unpooled.EMPTY_BUFFER;
    private boolean full; // the buffer is full and reading is paused
    private boolean waits;
    private SslHandler tls; // null until the handshake starts

    HandshakeGate(HandshakeQueue line, Supplier<SslContext> contexts) {
        this.line = line;
        this.contexts = contexts;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void channelRead(ChannelHandlerContext ignored, Object message) {
        if (tls == null) {
            keep((ByteBuf) message);
            return;
        }
        line.work(() -> context.fireChannelRead(message));
        leaveWhenDone();
    }

    private void keep(ByteBuf more) {
        int bytes = hello.readableBytes() + more.readableBytes();
        ByteBuf all = context.alloc().buffer(bytes).writeBytes(hello).writeBytes(more); // allocate no more than needed
        hello.release();
        more.release();
        hello = all;
        if (bytes >= MAX_HELLO_BYTES) {
            full = true;
            context.channel().config().setAutoRead(false);
        }
        if (!waits && (full || ClientHello.isComplete(hello))) {
            waits = true;
            line.join(turn);
            context.fireUserEventTriggered(HandshakeTurn.QUEUED);
        }
    }

    private void begin() {
        if (context.channel().isActive()) {
            try {
                beginTls();
            } catch (RuntimeException | Error e) { // report it as if the read had thrown it
                context.fireExceptionCaught(e);
            }
        }
    }

    private void beginTls() {
        tls = contexts.get().newHandler(context.alloc());
        tls.setHandshakeTimeoutMillis(0);
        context.pipeline().addAfter(context.name(), null, tls);
        context.fireUserEventTriggered(HandshakeTurn.STARTED);
        ByteBuf first = hello;
        hello = Unpooled.EMPTY_BUFFER;
        context.fireChannelRead(first);
        context.fireChannelReadComplete();
        if (full) {
            context.channel().config().setAutoRead(true);
        }
        leaveWhenDone();
    }

    private void leaveWhenDone() {
        if (tls.handshakeFuture().isDone() && !context.isRemoved()) {
            context.pipeline().remove(this);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ignored) {
        line.leave(turn);
        context.fireChannelInactive();
    }

    /** Called when the connection closes or the handshake completes. */
    @Override
    public void handlerRemoved(ChannelHandlerContext ignored) {
        line.leave(turn);
        hello.release();
        hello = Unpooled.EMPTY_BUFFER;
    }
}
