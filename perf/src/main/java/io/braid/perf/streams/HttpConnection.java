package io.braid.perf.streams;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * An HTTP/1.1 client connection that moves to the next node when it fails. It parses only the status and the framing,
 * because a full codec would cost as much CPU time as the servers under test. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel
abstract class HttpConnection {
    private static final long RECONNECT_MS = 100;
    private static final ByteBuf END_OF_HEAD = Unpooled.copiedBuffer("\r\n\r\n", ISO_8859_1);
    private static final String LENGTH = "\ncontent-length: ";

    private final EventLoop loop;
    private final List<InetSocketAddress> nodes;
    private int node;
    private Channel channel;
    private boolean closed;

    /** @param number selects the first node */
    HttpConnection(EventLoop loop, List<InetSocketAddress> nodes, int number) {
        this.loop = loop;
        this.nodes = nodes;
        this.node = number;
    }

    /** Encodes a request. Each of the headers ends with CRLF. */
    static String request(String method, String target, String headers, String body) {
        return method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: " + body.length()
                + "\r\n\r\n" + body;
    }

    static Channel open(EventLoop loop, InetSocketAddress address, ChannelHandler handler) {
        return new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.SO_LINGER, 0) // sockets in TIME_WAIT would exhaust the ephemeral ports
                .handler(handler)
                .connect(address)
                .channel();
    }

    abstract void onConnected();

    /** Receives the next part of a successful response's body. */
    abstract void onContent(ByteBuf content);

    /** Receives the end of a response, with its body if the status is not 2xx. */
    abstract void onEnd(int status, String error);

    final void connect() {
        if (closed || loop.isShuttingDown()) {
            return;
        }
        channel = open(loop, nodes.get(node++ % nodes.size()), new Decoder());
        channel.closeFuture().addListener(lost -> loop.schedule(this::connect, RECONNECT_MS, TimeUnit.MILLISECONDS));
    }

    /** Sends a request, or drops it if the connection is not open. */
    final void send(String request) {
        if (channel.isActive()) {
            channel.writeAndFlush(
                    channel.alloc().ioBuffer(request.length()).writeBytes(request.getBytes(ISO_8859_1)),
                    channel.voidPromise());
        }
    }

    final void reconnect() {
        channel.close();
    }

    final void close() {
        closed = true;
        channel.close();
    }

    private final class Decoder extends ByteToMessageDecoder {
        /** Zero between responses. */
        private int status;

        private boolean chunked;
        private int remainingBytes;
        private String error = "";

        @Override
        public void channelActive(ChannelHandlerContext context) {
            onConnected();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            if (!(failure instanceof IOException)) {
                onEnd(0, failure.toString());
            }
            context.close();
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
            if (status == 0) {
                readHead(in);
            } else if (remainingBytes == 0) {
                readChunkSize(in);
            } else {
                ByteBuf content = in.readSlice(Math.min(remainingBytes, in.readableBytes()));
                remainingBytes -= content.readableBytes();
                if (status / 100 == 2) {
                    onContent(content);
                } else {
                    error += content.toString(ISO_8859_1);
                }
            }
            if (status != 0 && remainingBytes == 0 && !chunked) {
                onEnd(status, error);
                status = 0;
                error = "";
            }
        }

        private void readHead(ByteBuf in) {
            int end = ByteBufUtil.indexOf(END_OF_HEAD, in);
            if (end >= 0) {
                String head =
                        in.readString(end + 4 - in.readerIndex(), ISO_8859_1).toLowerCase(Locale.ROOT);
                int at = head.indexOf(LENGTH);
                status = Integer.parseInt(head, 9, 12, 10);
                chunked = head.contains("\ntransfer-encoding: chunked");
                remainingBytes = at < 0 ? 0 : Integer.parseInt(head, at + LENGTH.length(), head.indexOf('\r', at), 10);
            }
        }

        private void readChunkSize(ByteBuf in) {
            int length = in.bytesBefore((byte) '\n');
            String size =
                    length < 0 ? "" : in.readString(length + 1, ISO_8859_1).strip();
            if (!size.isEmpty()) {
                chunked = !size.equals("0");
                remainingBytes = chunked ? Integer.parseInt(size, 16) : 2; // CRLF follows the last chunk
            }
        }
    }
}
