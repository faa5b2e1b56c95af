package io.braid.perf.streams;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.function.Consumer;

/**
 * Follows several event streams on one HTTP/2 connection (RFC 9113), for more readers than the machine has file
 * descriptors. It reads only DATA frames, up to 2 GB, and does not reconnect. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure shows as missing records
final class Http2Connection extends ByteToMessageDecoder {
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int ACK = 1;
    private static final int END_STREAM_AND_HEADERS = 5;
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int WINDOW_BYTES = 2_000_000_000;

    record Follower(String target, Consumer<ByteBuf> content) {}

    private final List<Follower> followers;

    Http2Connection(List<Follower> followers) {
        this.followers = followers;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        ByteBuf out = context.alloc().ioBuffer();
        out.writeCharSequence("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", ISO_8859_1);
        frame(out, 6, SETTINGS, 0, 0).writeShort(INITIAL_WINDOW_SIZE).writeInt(WINDOW_BYTES);
        frame(out, 4, WINDOW_UPDATE, 0, 0).writeInt(WINDOW_BYTES);
        for (int i = 0; i < followers.size(); i++) {
            String fields = field(":method", "GET")
                    + field(":scheme", "http")
                    + field(":authority", "localhost")
                    + field(":path", followers.get(i).target())
                    + field("accept", "text/event-stream");
            frame(out, fields.length(), HEADERS, END_STREAM_AND_HEADERS, 2 * i + 1)
                    .writeCharSequence(fields, ISO_8859_1);
        }
        context.writeAndFlush(out);
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
        if (in.readableBytes() < FRAME_HEADER_BYTES
                || in.readableBytes() < FRAME_HEADER_BYTES + in.getUnsignedMedium(in.readerIndex())) {
            return;
        }
        int length = in.readUnsignedMedium();
        int type = in.readByte();
        int flags = in.readByte();
        int stream = in.readInt();
        ByteBuf payload = in.readSlice(length);
        if (type == DATA) {
            followers.get(stream / 2).content().accept(payload);
        } else if (type == SETTINGS && flags != ACK) {
            context.writeAndFlush(frame(context.alloc().ioBuffer(), 0, SETTINGS, ACK, 0));
        }
    }

    private static ByteBuf frame(ByteBuf out, int length, int type, int flags, int stream) {
        return out.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream);
    }

    /** Encodes strings of less than 127 bytes as an HPACK literal without indexing. */
    private static String field(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }
}
