package io.braid.perf.wire;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** Frames over a blocking plaintext socket. One thread may send while another receives. */
public final class PlainFrames implements Frames {
    /** Lets one system call read several small frames. */
    private static final int READ_AHEAD = 8 << 10;

    private static final int MAX_FRAME = 1 << 30;

    private final SocketChannel channel;
    private ByteBuffer in = ByteBuffer.allocateDirect(1 << 20);
    private int consumed;
    private int filled;

    public PlainFrames(InetSocketAddress address) throws IOException {
        this(SocketChannel.open(address));
    }

    public PlainFrames(SocketChannel channel) throws IOException {
        this.channel = channel;
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    @Override
    public void send(ByteBuffer frame) throws IOException {
        while (frame.hasRemaining()) {
            channel.write(frame);
        }
    }

    @Override
    public ByteBuffer receive() throws IOException {
        int bytes = read(Integer.BYTES).getInt();
        if (bytes < 0 || bytes > MAX_FRAME) {
            throw new IOException("received an invalid frame size of " + bytes + " bytes");
        }
        return read(bytes);
    }

    private ByteBuffer read(int bytes) throws IOException {
        if (filled - consumed < bytes) {
            in.limit(filled).position(consumed);
            int wanted = bytes + READ_AHEAD;
            in = in.capacity() < wanted
                    ? ByteBuffer.allocateDirect(wanted + wanted / 2).put(in)
                    : in.compact();
            in.limit(wanted);
            while (in.position() < bytes) {
                if (channel.read(in) < 0) {
                    throw new EOFException("the node closed the connection");
                }
            }
            consumed = 0;
            filled = in.position();
        }
        consumed += bytes;
        return in.limit(consumed).position(consumed - bytes);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
