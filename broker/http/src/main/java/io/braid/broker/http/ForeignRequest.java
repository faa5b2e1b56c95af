package io.braid.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Recognizes at its first byte a connection that speaks Kafka's protocol or TLS, which the HTTP decoder would take for the beginning of a
 * request that is still to come. Steps out of the way of all others. On the event loop of its connection.
 */
final class ForeignRequest extends ByteToMessageDecoder {
    private final BiConsumer<ChannelHandlerContext, String> refusal;
    private boolean refused;

    /** @param refusal is told what the bytes are; what follows them is dropped */
    ForeignRequest(BiConsumer<ChannelHandlerContext, String> refusal) {
        this.refusal = refusal;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (refused) {
            in.skipBytes(in.readableBytes());
            return;
        }
        switch (in.getUnsignedByte(in.readerIndex())) {
            case 0 -> // of the length of a frame
                refuse(context, "a request in Kafka's protocol on the port for HTTP; clients connect to listeners");
            case TlsOrPlain.HANDSHAKE -> refuse(context, "a TLS handshake on a port for plain HTTP");
            default -> context.pipeline().remove(this); // which hands on what it has read
        }
    }

    private void refuse(ChannelHandlerContext context, String what) {
        refused = true;
        refusal.accept(context, what);
    }
}
