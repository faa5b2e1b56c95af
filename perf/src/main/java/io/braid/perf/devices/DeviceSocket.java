package io.braid.perf.devices;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;

/**
 * A plaintext or TLS connection for small frames. Its buffers belong to the calling thread, so an idle connection has
 * none. It blocks until {@link #register}; after that, one thread may send while another receives.
 */
final class DeviceSocket implements AutoCloseable {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final byte[] NOTHING = {};
    private static final ThreadLocal<ByteBuffer> ENCRYPTED = buffers();
    private static final ThreadLocal<ByteBuffer> DECRYPTED = buffers();
    private static final ThreadLocal<ByteBuffer> OUTGOING = buffers();

    private final SocketChannel channel = SocketChannel.open();
    private final SSLEngine tls;
    private byte[] partialRecord = NOTHING;
    private byte[] partialFrame = NOTHING;

    /** @param tls null for plaintext */
    DeviceSocket(SSLEngine tls) throws IOException {
        this.tls = tls;
    }

    private static ThreadLocal<ByteBuffer> buffers() {
        return ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BUFFER_BYTES));
    }

    /** Connects and completes the TLS handshake. */
    void connect(InetSocketAddress address) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_LINGER, 0); // TIME_WAIT would use up the ports of the next run
        channel.connect(address);
        if (tls != null) {
            tls.beginHandshake();
            while (advanceHandshake() == HandshakeStatus.NEED_UNWRAP) {
                decrypt(DECRYPTED.get().clear());
            }
        }
    }

    /** Performs the handshake steps that need no input. */
    private HandshakeStatus advanceHandshake() throws IOException {
        while (true) {
            HandshakeStatus status = tls.getHandshakeStatus();
            switch (status) {
                case NEED_TASK -> tls.getDelegatedTask().run();
                case NEED_WRAP -> send(ByteBuffer.wrap(NOTHING));
                default -> {
                    return status;
                }
            }
        }
    }

    void register(Selector selector, Object attachment) throws IOException {
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, attachment);
    }

    /** Sends a frame that fits in one TLS record. */
    void send(ByteBuffer frame) throws IOException {
        ByteBuffer bytes = frame;
        if (tls != null) {
            bytes = OUTGOING.get().clear();
            requireOpen(tls.wrap(frame, bytes));
            bytes.flip();
        }
        channel.write(bytes);
        if (bytes.hasRemaining()) {
            throw new IOException("the broker has stopped reading requests");
        }
    }

    /** Reads once, passes on the complete frames without their length fields, and returns their number. */
    int receive(Consumer<ByteBuffer> onFrame) throws IOException {
        ByteBuffer in = DECRYPTED.get().clear().put(partialFrame);
        if (tls == null) {
            read(in);
        } else {
            decrypt(in);
        }
        int frames = 0;
        for (in.flip(); in.remaining() >= Integer.BYTES; frames++) {
            int start = in.position() + Integer.BYTES;
            int size = in.getInt(in.position());
            if (size <= 0 || size > BUFFER_BYTES / 4) {
                throw new IOException("invalid response size of " + size + " bytes");
            }
            if (size > in.limit() - start) {
                break;
            }
            onFrame.accept(in.slice(start, size));
            in.position(start + size);
        }
        partialFrame = rest(in);
        return frames;
    }

    private void decrypt(ByteBuffer into) throws IOException {
        ByteBuffer in = ENCRYPTED.get().clear().limit(BUFFER_BYTES / 2).put(partialRecord);
        read(in);
        in.flip();
        while (in.hasRemaining() && requireOpen(tls.unwrap(in, into)) == Status.OK) {
            advanceHandshake();
        }
        partialRecord = rest(in);
    }

    private void read(ByteBuffer into) throws IOException {
        if (channel.read(into) < 0) {
            throw new EOFException("the broker closed a connection");
        }
    }

    private static Status requireOpen(SSLEngineResult result) throws EOFException {
        if (result.getStatus() == Status.CLOSED) {
            throw new EOFException("the broker closed a TLS session");
        }
        return result.getStatus();
    }

    private static byte[] rest(ByteBuffer buffer) {
        byte[] rest = buffer.hasRemaining() ? new byte[buffer.remaining()] : NOTHING;
        buffer.get(rest);
        return rest;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
