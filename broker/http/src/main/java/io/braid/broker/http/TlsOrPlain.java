package io.braid.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLEngine;

/**
 * Starts TLS if the first byte of a connection is a TLS handshake. Other connections to {@code admin.listener} continue in plaintext unless the
 * listener requires client certificates, so probes and scrapers need no certificates. Runs on the event loop of its
 * connection.
 */
final class TlsOrPlain extends ByteToMessageDecoder {
    static final int HANDSHAKE = 0x16;

    private final SslContext tls;
    private final HttpPort port;
    private final BiConsumer<ChannelHandlerContext, String> onRejected;
    private boolean rejected;

    /** @param onRejected receives the reason for rejecting a connection; all further input is discarded */
    TlsOrPlain(SslContext tls, HttpPort port, BiConsumer<ChannelHandlerContext, String> onRejected) {
        this.tls = tls;
        this.port = port;
        this.onRejected = onRejected;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (rejected) {
            in.skipBytes(in.readableBytes());
        } else if (in.getUnsignedByte(in.readerIndex()) == HANDSHAKE) {
            // The TLS handler receives the buffered bytes.
            context.pipeline().replace(this, null, port.handshakes().handler(context.executor(), () -> tls));
        } else if (port.forStreams()) {
            rejected = true;
            onRejected.accept(context, "this port requires TLS; use https");
        } else if (wantsCertificate(context)) {
            rejected = true;
            onRejected.accept(context, "received plaintext on a port that requires TLS with a client certificate");
        } else {
            context.pipeline().remove(this);
        }
    }

    private boolean wantsCertificate(ChannelHandlerContext context) {
        SSLEngine engine = tls.newEngine(context.alloc());
        try {
            return engine.getNeedClientAuth();
        } finally {
            ReferenceCountUtil.release(engine);
        }
    }
}
