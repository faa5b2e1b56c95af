package io.braid.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;

/**
 * Examines the first byte of a connection, and then removes itself from the pipeline. It starts TLS for a handshake.
 * Other connections to {@code admin.listener} continue in plaintext unless the listener requires client certificates, so
 * probes and scrapers need no certificates. It rejects the Kafka protocol and unexpected TLS, which the HTTP decoder would
 * treat as an incomplete request. Runs on the event loop of its connection.
 */
final class ProtocolDetector extends ByteToMessageDecoder {
    private static final int HANDSHAKE = 0x16;

    private final Optional<SslContext> tls;
    private final HttpPort port;
    private final Consumer<String> onRejected;
    private boolean rejected;

    /**
     * @param tls empty on a plaintext port, and for decrypted input
     * @param onRejected receives the reason for rejecting a connection; all further input is discarded
     */
    ProtocolDetector(Optional<SslContext> tls, HttpPort port, Consumer<String> onRejected) {
        this.tls = tls;
        this.port = port;
        this.onRejected = onRejected;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int first = in.getUnsignedByte(in.readerIndex());
        if (rejected) {
            in.skipBytes(in.readableBytes());
        } else if (tls.isPresent() && first == HANDSHAKE) {
            context.pipeline().addAfter(context.name(), null, new ProtocolDetector(Optional.empty(), port, onRejected));
            // The TLS handler receives the buffered bytes.
            context.pipeline().replace(this, null, port.handshakes().handler(context.executor(), tls::get));
        } else if (tls.isPresent() && port.forStreams()) {
            reject("this port requires TLS; use https");
        } else if (tls.isPresent() && wantsCertificate(context)) {
            reject("received plaintext on a port that requires TLS with a client certificate");
        } else if (first == 0) { // the high byte of a Kafka frame's length
            reject("received a Kafka request on the HTTP port; Kafka clients must connect to an address in listeners");
        } else if (first == HANDSHAKE) {
            reject("received a TLS handshake on a plaintext HTTP port");
        } else {
            context.pipeline().remove(this); // removal passes the buffered bytes to the next handler
        }
    }

    private void reject(String reason) {
        rejected = true;
        onRejected.accept(reason);
    }

    private boolean wantsCertificate(ChannelHandlerContext context) {
        SSLEngine engine = tls.orElseThrow().newEngine(context.alloc());
        try {
            return engine.getNeedClientAuth();
        } finally {
            ReferenceCountUtil.release(engine);
        }
    }
}
