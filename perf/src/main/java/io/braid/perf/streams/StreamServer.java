package io.braid.perf.streams;

import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A running system under test.
 *
 * @param name its name in result lines
 * @param listener the kind of port that serves streams
 */
record StreamServer(String name, LocalCluster cluster, Ports ports, int listener) implements AutoCloseable {
    private static final Duration START = Duration.ofMinutes(3);

    /** Starts Braid. A release without a stream listener serves records on {@link Ports#ADMIN}. */
    static StreamServer braid(String name, BraidNodes.Setup setup, int listener)
            throws IOException, InterruptedException {
        Ports ports = Ports.free(setup.nodes());
        LocalCluster cluster = BraidNodes.cluster(setup, ports, node -> "127.0.0.1", node -> "127.0.0.1", node -> "");
        return new StreamServer(name, cluster.killOnExit(), ports, listener).start();
    }

    /** Starts the server of the crate durable-streams, which acknowledges after an fsync or from the page cache. */
    static StreamServer peer(Path program, Path directory, boolean fsync) throws IOException, InterruptedException {
        Ports ports = Ports.free(1);
        List<String> command = List.of(
                program.toString(),
                "--host",
                "127.0.0.1",
                "--port",
                Integer.toString(ports.of(1, Ports.ADMIN)),
                "--data-dir",
                LocalCluster.data(directory, 1).toString(),
                "--durability",
                fsync ? "wal" : "memory");
        LocalCluster cluster = LocalCluster.ofCommand(directory, ports, command, "listening on");
        return new StreamServer("peer", cluster.killOnExit(), ports, Ports.ADMIN).start();
    }

    /** Starts the nodes that are not running. */
    StreamServer start() throws IOException, InterruptedException {
        for (int node = 1; node <= cluster.size(); node++) {
            String setting = "stream.listener=127.0.0.1:" + ports.of(node, listener);
            cluster.launch(node, listener == Ports.STREAM ? List.of("--set", setting) : List.of());
        }
        for (int node = 1; node <= cluster.size(); node++) {
            cluster.requireReady(node, START);
        }
        return this;
    }

    List<InetSocketAddress> addresses() {
        return addresses(listener);
    }

    List<InetSocketAddress> addresses(int kind) {
        return IntStream.rangeClosed(1, cluster.size())
                .mapToObj(node -> new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.of(node, kind)))
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
