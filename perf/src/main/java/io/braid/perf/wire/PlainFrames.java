package io.braid.perf.wire;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/** Frames over a plaintext socket. */
final class PlainFrames implements Frames {
    private final SocketChannel channel;
    private ByteBuffer in = ByteBuffer.allocateDirect(1 << 20);

    PlainFrames(InetSocketAddress address) throws IOException {
        channel = SocketChannel.open(address);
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
        read(Integer.BYTES);
        int bytes = in.getInt();
        if (in.capacity() < bytes) {
            in = ByteBuffer.allocateDirect(2 * bytes);
        }
        read(bytes);
        return in;
    }

    private void read(int bytes) throws IOException {
        in.clear().limit(bytes);
        while (in.hasRemaining()) {
            if (channel.read(in) < 0) {
                throw new EOFException("the node closed the connection");
            }
        }
        in.flip();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
