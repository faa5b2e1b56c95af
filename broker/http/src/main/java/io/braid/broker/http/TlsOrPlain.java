package io.braid.broker.http;

import io.braid.protocol.network.TlsTurns;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.util.List;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLEngine;

/**
 * Begins TLS on a connection whose first byte does, and lets others go on without, unless the listener asks everybody for a certificate. So probes
 * and scrapers need no certificates. On the event loop of its connection.
 */
final class TlsOrPlain extends ByteToMessageDecoder {
    static final int HANDSHAKE = 0x16;

    private final SslContext tls;
    private final TlsTurns handshakes;
    private final BiConsumer<ChannelHandlerContext, String> refusal;
    private boolean refused;

    /** @param refusal is told what is wrong with a connection; what follows is dropped */
    TlsOrPlain(SslContext tls, TlsTurns handshakes, BiConsumer<ChannelHandlerContext, String> refusal) {
        this.tls = tls;
        this.handshakes = handshakes;
        this.refusal = refusal;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (refused) {
            in.skipBytes(in.readableBytes());
        } else if (in.getUnsignedByte(in.readerIndex()) == HANDSHAKE) {
            context.pipeline()
                    .replace(this, null, handshakes.handler(context.executor(), () -> tls)); // which gets what was read
        } else if (wantsCertificate(context)) {
            refused = true;
            refusal.accept(context, "plain text on a port that speaks TLS and asks for a certificate");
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
