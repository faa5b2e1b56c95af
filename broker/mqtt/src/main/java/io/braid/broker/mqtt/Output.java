package io.braid.broker.mqtt;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.mqtt.MqttMessage;

/** The unsent bytes of one connection. Messages and their replies share buffers. Owned by its event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel
final class Output {
    /** The size at which a buffer goes to the channel, where it counts toward the channel's limit. */
    private static final int CHUNK_BYTES = 16 << 10;

    private static final int MAX_BLOCKED_WRITES = 1_000;

    private final Channel channel;
    private final Lease lease;
    private ChannelHandlerContext encoded;
    private ByteBuf buffer; // null if it would be empty
    private long chargedBytes;
    private int blockedWrites;

    Output(Channel channel, Lease lease) {
        this.channel = channel;
        this.lease = lease;
    }

    /** Receives a place in the pipeline between the transport's handlers and the encoder. */
    void bypassEncoder(ChannelHandlerContext context) {
        encoded = context;
    }

    /** Returns the buffer for the next packet, which needs about a number of bytes. Call {@link #flush} later. */
    ByteBuf buffer(int bytes) {
        if (buffer != null && buffer.readableBytes() >= CHUNK_BYTES) {
            push();
        }
        buffer = buffer == null ? encoded.alloc().ioBuffer(bytes) : buffer;
        return buffer;
    }

    void write(MqttMessage packet) {
        push();
        if (channel.isActive()) {
            channel.write(packet, channel.voidPromise());
            onWritten();
        }
    }

    private void push() {
        if (buffer != null) {
            ByteBuf full = buffer;
            buffer = null;
            if (full.isReadable() && channel.isActive()) {
                encoded.write(full, encoded.voidPromise());
                onWritten();
            } else {
                full.release();
            }
        }
    }

    void onWritten() {
        blockedWrites += channel.isWritable() ? 0 : 1;
    }

    void onWritable() {
        blockedWrites = 0;
    }

    /** Returns whether the client causes replies without reading them. */
    boolean isBlocked() {
        return blockedWrites >= MAX_BLOCKED_WRITES || (blockedWrites > 0 && lease.isOver());
    }

    void flush() {
        push();
        encoded.flush();
        measure();
    }

    /** Charges the bytes that the socket has not accepted. */
    void measure() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        long bytes = unsent == null ? 0 : unsent.totalPendingWriteBytes();
        if (bytes != chargedBytes) {
            lease.add(bytes - chargedBytes);
            chargedBytes = bytes;
        }
    }
}
