package io.braid.chaos.cluster;

import io.braid.perf.measure.Driver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.apache.kafka.common.utils.Utils;

/** Serves each connection to an address on a dedicated thread. Thread-safe. */
final class Acceptor implements AutoCloseable {

    interface Handler {
        void serve(Socket client) throws IOException, InterruptedException;
    }

    private final ServerSocket listener = new ServerSocket();

    Acceptor(String name, InetSocketAddress address, Handler handler) throws IOException {
        listener.setReuseAddress(true);
        listener.bind(address, 1024);
        start("accept-" + name, () -> {
            while (!listener.isClosed()) {
                try {
                    Socket client = listener.accept();
                    start(name, () -> handler.serve(client));
                } catch (IOException e) {
                    // The listener or the new connection was closed.
                }
            }
        });
    }

    /** Starts a thread that ends silently if its task throws, as it does when one side disconnects. */
    static void start(String name, Driver.Task task) {
        new Driver().start(name, task);
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Stops accepting, and leaves the connections open. */
    @Override
    public void close() {
        Utils.closeQuietly(listener, "listener");
    }
}
