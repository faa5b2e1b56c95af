package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttKeys;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.mqtt.MqttMessageType;

/**
 * Follows the boundaries of the packets on their way to Netty's decoder, without copying them. It enforces the size limit, and
 * charges the part of a packet that the decoder buffers. Owned by the connection's event loop.
 */
final class PacketMeter extends ChannelInboundHandlerAdapter {
    /** The limit before authentication, which fits a will of the maximum size. */
    private static final int MAX_CONNECT_BYTES = 128 << 10;

    private static final int MAX_HEADER_BYTES = 5;

    private final Connection connection;
    private final int maxBytes;
    private boolean connected;

    /** The bytes of the current packet that have arrived, and its size once its fixed header is complete. */
    private int seen;

    private int size = Integer.MAX_VALUE;
    private int length;
    private long packets;
    private long chargedBytes;

    PacketMeter(Connection connection, int maxBytes) {
        this.connection = connection;
        this.maxBytes = maxBytes;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        connection.output.bypassEncoder(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (!connection.acceptsInput()) {
            in.release();
            return;
        }
        Rejection problem = measure(in);
        context.fireChannelRead(in);
        if (problem == null && connection.decodedPackets() != packets) {
            problem = Reason.MALFORMED.because("the fields of a packet do not match its length");
        }
        long bufferedBytes = 2L * seen; // the decoder's buffer grows by doubling
        if (connection.lease.tryAdd(bufferedBytes - chargedBytes)) {
            chargedBytes = bufferedBytes;
        } else if (problem == null) {
            problem = connection.lease.exhausted();
        }
        if (problem != null && connection.acceptsInput()) {
            connection.close(problem);
        }
    }

    /** Returns the problem of the first invalid packet, and cuts the input before it. Otherwise returns null. */
    private Rejection measure(ByteBuf in) {
        for (int at = in.readerIndex(); at < in.writerIndex(); ) {
            if (size == Integer.MAX_VALUE) {
                Rejection problem = onHeaderByte(in.getUnsignedByte(at++));
                if (problem != null) {
                    in.writerIndex(Math.max(in.readerIndex(), at - seen));
                    return problem;
                }
            } else {
                int skipped = Math.min(size - seen, in.writerIndex() - at);
                at += skipped;
                seen += skipped;
            }
            if (seen == size) {
                packets++;
                connected = true;
                seen = 0;
                length = 0;
                size = Integer.MAX_VALUE;
            }
        }
        return null;
    }

    private Rejection onHeaderByte(int value) {
        if (++seen == 1) {
            return connected || value >> 4 == MqttMessageType.CONNECT.value()
                    ? null
                    : Reason.PROTOCOL_ERROR.because(
                            "the first packet is not a CONNECT; check the port, and whether both sides use TLS");
        }
        length |= (value & 0x7F) << (7 * (seen - 2));
        if (value > 0x7F) {
            return seen < MAX_HEADER_BYTES
                    ? null
                    : Reason.MALFORMED.because("a packet's length has more than four bytes");
        }
        size = seen + length;
        int limit = connected ? maxBytes : Math.min(maxBytes, MAX_CONNECT_BYTES);
        return size <= limit
                ? null
                : Reason.PACKET_TOO_LARGE.because("a packet has " + size + " bytes, but the limit is " + limit
                        + "; see " + MqttKeys.MAX_PACKET_BYTES);
    }
}
