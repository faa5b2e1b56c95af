package io.braid.perf.replay;

import io.braid.perf.measure.ChildProcess;
import io.braid.perf.measure.Commands;
import java.io.Closeable;
import java.io.IOException;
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
        Thread acceptor = new Thread(this::accept, "limit-server");
        acceptor.setDaemon(true);
        acceptor.start();
    }

    /** Accepts a directory and a partition count, and serves its port as a {@link ChildProcess}. */
    public static void main(String[] arguments) throws Exception {
        try (LimitServer server = new LimitServer(Path.of(arguments[0]), Integer.parseInt(arguments[1]))) {
            ChildProcess.serve(() -> server.address().getPort());
        }
    }

    InetSocketAddress address() throws IOException {
        return (InetSocketAddress) listener.getLocalAddress();
    }

    /** Starts a server in a child process, with its files in the temporary directory. */
    static ChildProcess spawn(int partitions) throws IOException {
        List<String> heap = List.of("-Xms256m", "-Xmx1g", "-Xmn128m", "-XX:+UseSerialGC", "-XX:+AlwaysPreTouch");
        // The server spends its time in the kernel, so C2 would cost more than it saves in a short run.
        List<String> java = Commands.words(Commands.JAVA, heap, "-XX:TieredStopAtLevel=1");
        List<String> main =
                Commands.words(LimitServer.class.getName(), System.getProperty("java.io.tmpdir"), partitions);
        return new ChildProcess("the minimal server did not start", java, main);
    }

    private void accept() {
        try {
            while (true) {
                new Thread(new LimitConnection(listener.accept(), logs), "limit-server").start(); // also a daemon
            }
        } catch (IOException e) {
            if (listener.isOpen()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (LimitLog log : logs) {
            log.close();
        }
    }
}
