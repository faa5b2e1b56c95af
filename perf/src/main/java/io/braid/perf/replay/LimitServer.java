package io.braid.perf.replay;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The least work that a broker can do: it appends batches to files without validation or fsync, and serves them with
 * sendfile. Listens on the loopback interface, with one blocking thread per connection.
 */
final class LimitServer implements Closeable {
    private final List<LimitLog> logs = new ArrayList<>();
    private final ServerSocketChannel listener;

    LimitServer(Path directory, int partitions) throws IOException {
        for (int i = 0; i < partitions; i++) {
            logs.add(new LimitLog(directory));
        }
        listener = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        start(this::accept);
    }

    /** Accepts a directory and a partition count, prints the port, and runs until standard input is closed. */
    public static void main(String[] arguments) throws IOException {
        try (LimitServer server = new LimitServer(Path.of(arguments[0]), Integer.parseInt(arguments[1]))) {
            System.out.println(server.address().getPort());
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    InetSocketAddress address() throws IOException {
        return (InetSocketAddress) listener.getLocalAddress();
    }

    private void accept() {
        try {
            while (true) {
                start(new LimitConnection(listener.accept(), logs));
            }
        } catch (IOException e) {
            if (listener.isOpen()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "limit-server");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (LimitLog log : logs) {
            log.close();
        }
    }
}
