package io.braid.broker.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Switches a connection to HTTP/2 if it starts with that protocol's preface, which covers both ALPN and prior knowledge (RFC 9113, section 3).
 * Each stream then gets its own {@link HttpConnection}. Runs on the event loop of its connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure to close is harmless
final class Http2Switch extends ByteToMessageDecoder {
    /** "PRI", a method that is reserved for the preface. */
    private static final int PREFACE = 0x505249;

    /** The estimated heap of the codec and its header tables. */
    private static final int CODEC_BYTES = 8 << 10;

    private final HttpPort port;
    private final OpenConnections connections;

    Http2Switch(HttpPort port, OpenConnections connections) {
        this.port = port;
        this.connections = connections;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < 3) {
            return;
        }
        ChannelPipeline pipeline = context.pipeline();
        if (in.getMedium(in.readerIndex()) == PREFACE) {
            while (!pipeline.last().equals(this)) {
                pipeline.removeLast();
            }
            Http2FrameCodec codec = Http2FrameCodecBuilder.forServer()
                    .initialSettings(new Http2Settings()
                            .maxConcurrentStreams(HttpLimits.MAX_HTTP2_STREAMS)
                            .maxHeaderListSize(HttpLimits.MAX_HEADER_BYTES))
                    .decoderEnforceMaxRstFramesPerWindow(HttpLimits.MAX_RESETS_PER_SECOND, 1)
                    .encoderEnforceMaxRstFramesPerWindow(HttpLimits.MAX_RESETS_PER_SECOND, 1)
                    .encoderEnforceMaxQueuedControlFrames(HttpLimits.MAX_UNSENT_CONTROL_FRAMES)
                    .gracefulShutdownTimeoutMillis(0)
                    .build();
            pipeline.addLast(codec, new Http2MultiplexHandler(new Streams()), new IdleTimeout(codec.connection()));
            connections.grow(context.channel(), CODEC_BYTES);
        }
        pipeline.remove(this); // removal passes the buffered bytes to the next handler
    }

    private final class Streams extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel stream) {
            stream.pipeline()
                    .addLast(
                            new Http2StreamFrameToHttpObjectCodec(true), new HttpConnection(stream, port, connections));
        }
    }

    /** Closes a connection that has had no stream for a whole timeout, or that has failed. */
    private final class IdleTimeout extends ChannelInboundHandlerAdapter {
        private final Http2Connection connection;
        private int lastStream;

        IdleTimeout(Http2Connection connection) {
            this.connection = connection;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            long ms = port.timeout().toMillis();
            var timer = context.executor().scheduleWithFixedDelay(() -> check(context), ms, ms, TimeUnit.MILLISECONDS);
            context.channel().closeFuture().addListener(closed -> timer.cancel(false));
        }

        private void check(ChannelHandlerContext context) {
            int latest =
                    connection.numActiveStreams() > 0 ? -1 : connection.remote().lastStreamCreated();
            if (latest >= 0 && latest == lastStream) {
                context.close();
            }
            lastStream = latest;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (Http2CodecUtil.getEmbeddedHttp2Exception(cause)
                    == null) { // otherwise, the codec reports it to the client
                context.close();
            }
        }
    }
}
