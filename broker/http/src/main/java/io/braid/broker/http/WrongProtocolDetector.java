package io.braid.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Detects from the first byte that a connection uses the Kafka protocol or TLS, which the HTTP decoder would treat as
 * an incomplete request. Removes itself from the pipeline of any other connection. Runs on the event loop of its
 * connection.
 */
final class WrongProtocolDetector extends ByteToMessageDecoder {
    private final BiConsumer<ChannelHandlerContext, String> onRejected;
    private boolean rejected;

    /** @param onRejected receives a description of the unexpected protocol; all further input is discarded */
    WrongProtocolDetector(BiConsumer<ChannelHandlerContext, String> onRejected) {
        this.onRejected = onRejected;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (rejected) {
            in.skipBytes(in.readableBytes());
            return;
        }
        switch (in.getUnsignedByte(in.readerIndex())) {
            case 0 -> // the high byte of a Kafka frame's length
                reject(
                        context,
                        "received a Kafka request on the HTTP port; Kafka clients must connect to an address in listeners");
            case TlsOrPlain.HANDSHAKE -> reject(context, "received a TLS handshake on a plaintext HTTP port");
            default -> context.pipeline().remove(this); // removal passes the buffered bytes to the next handler
        }
    }

    private void reject(ChannelHandlerContext context, String reason) {
        rejected = true;
        onRejected.accept(context, reason);
    }
}
