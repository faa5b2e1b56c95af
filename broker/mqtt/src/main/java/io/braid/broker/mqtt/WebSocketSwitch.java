package io.braid.broker.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.List;

/** Adds the handlers for WebSocket if a connection starts with an HTTP request, and then removes itself. Owned by its event loop. */
final class WebSocketSwitch extends ChannelInboundHandlerAdapter {
    /** A frame may have further packets besides one of the maximum size. */
    private static final int EXTRA_FRAME_BYTES = 64 << 10;

    private final Connection connection;
    private final int maxPacketBytes;

    /** The input since the last complete request or frame, which Netty buffers. */
    private long chargedBytes;

    WebSocketSwitch(Connection connection, int maxPacketBytes) {
        this.connection = connection;
        this.maxPacketBytes = maxPacketBytes;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (!in.isReadable()) {
            in.release();
            return;
        }
        if (in.getByte(in.readerIndex()) == 'G') {
            WebSocketServerProtocolConfig config = WebSocketServerProtocolConfig.newBuilder()
                    .websocketPath("/")
                    .checkStartsWith(true)
                    .subprotocols("mqtt")
                    .maxFramePayloadLength(maxPacketBytes + EXTRA_FRAME_BYTES)
                    .build();
            for (ChannelHandler lastFirst : List.of(
                    new Frames(),
                    new WebSocketServerProtocolHandler(config),
                    new Decoded(),
                    new HttpObjectAggregator(0),
                    new HttpServerCodec(),
                    new Undecoded())) {
                context.pipeline().addAfter(context.name(), null, lastFirst);
            }
        }
        context.fireChannelRead(in);
        context.pipeline().remove(this);
    }

    private final class Undecoded extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf in = (ByteBuf) message;
            if (connection.lease.tryAdd(in.readableBytes())) {
                chargedBytes += in.readableBytes();
                context.fireChannelRead(in);
            } else {
                in.release();
                connection.close(connection.lease.exhausted());
            }
        }
    }

    private final class Decoded extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            connection.lease.add(-chargedBytes);
            chargedBytes = 0;
            if (message instanceof HttpRequest request) {
                String origin = request.headers().get(HttpHeaderNames.ORIGIN);
                String host = request.headers().get(HttpHeaderNames.HOST, "");
                connection.foreignOrigin =
                        origin == null || connection.worker.server.logins.trusts(origin, host) ? null : origin;
            }
            context.fireChannelRead(message);
            if (message instanceof PingWebSocketFrame) {
                connection.output.onWritten(); // Netty's pong
                connection.wake();
            }
        }
    }

    /** Converts between binary frames and bytes. */
    private final class Frames extends ChannelDuplexHandler {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof BinaryWebSocketFrame || message instanceof ContinuationWebSocketFrame) {
                context.fireChannelRead(((WebSocketFrame) message).content());
            } else {
                ReferenceCountUtil.release(message);
                connection.close(Reason.MALFORMED.because("MQTT over WebSocket needs binary frames"));
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            var unused = context.write(
                    message instanceof ByteBuf bytes ? new BinaryWebSocketFrame(bytes) : message, promise);
        }
    }
}
