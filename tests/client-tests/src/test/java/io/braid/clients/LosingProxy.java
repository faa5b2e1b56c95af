package io.braid.clients;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.ApiKeys;

/** A proxy that drops Produce responses by closing their connections. */
final class LosingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicInteger toLose = new AtomicInteger();
    private volatile int broker;

    LosingProxy() throws IOException {
        thread(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** @param port the broker's local port */
    void leadTo(int port) {
        broker = port;
    }

    void loseNext(int responses) {
        toLose.set(responses);
    }

    /** Returns the number of responses that remain to be dropped. */
    int left() {
        return toLose.get();
    }

    private static void thread(Runnable task) {
        Thread thread = new Thread(task, "losing-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), broker);
                BlockingQueue<Short> requested = new LinkedBlockingQueue<>();
                thread(() -> pass(client, server, frame -> requested.add((short) (frame[0] << 8 | (frame[1] & 0xff)))));
                thread(() -> pass(server, client, frame -> lose(requested.remove())));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void lose(short responded) throws IOException {
        if (responded == ApiKeys.PRODUCE.id && toLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            throw new IOException("lost");
        }
    }

    private interface FrameInspector {
        void at(byte[] frame) throws IOException;
    }

    /** Forwards frames until either side closes or the inspection of a frame ends the connection. */
    private static void pass(Socket from, Socket to, FrameInspector look) {
        try (from;
                to) {
            DataInputStream in = new DataInputStream(from.getInputStream());
            DataOutputStream out = new DataOutputStream(to.getOutputStream());
            while (true) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                look.at(frame);
                byte[] whole = new byte[4 + frame.length];
                ByteBuffer.wrap(whole).putInt(frame.length).put(frame);
                out.write(whole);
            }
        } catch (IOException e) {
            // the connection is closed for both sides
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
