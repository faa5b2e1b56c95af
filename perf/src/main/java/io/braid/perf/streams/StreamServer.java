package io.braid.perf.streams;

import io.braid.perf.measure.Commands;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeSetup;
import io.braid.perf.nodes.Ports;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A system under test.
 *
 * @param name its name in result lines
 * @param listener the kind of port that serves streams
 */
record StreamServer(String name, Testbed cluster, int listener) {

    /** Creates Braid nodes. A release without a stream listener serves records on {@link Ports#ADMIN}. */
    static StreamServer braid(String name, NodeSetup setup, int listener) throws IOException {
        Testbed cluster = Testbed.braid(setup);
        if (listener == Ports.STREAM) {
            setup.ids()
                    .forEach(node -> cluster.configure(
                            node, Map.of("stream.listener", cluster.ports().address(node, listener))));
        }
        return new StreamServer(name, cluster, listener);
    }

    /** Creates the server of the crate durable-streams, which acknowledges after an fsync or from the page cache. */
    static StreamServer peer(Path program, Path directory, boolean fsync) throws IOException {
        Ports ports = Ports.free(1);
        List<?> address = List.of("--host", BraidNodes.LOOPBACK, "--port", ports.of(1, Ports.ADMIN));
        List<?> storage =
                List.of("--data-dir", LocalCluster.data(directory, 1), "--durability", fsync ? "wal" : "memory");
        LocalCluster node =
                LocalCluster.ofCommand(directory, ports, Commands.words(program, address, storage), "listening on");
        return new StreamServer("peer", new Testbed(node), Ports.ADMIN);
    }

    List<InetSocketAddress> addresses() {
        return addresses(listener);
    }

    List<InetSocketAddress> addresses(int kind) {
        return cluster.setup().ids().stream()
                .map(node -> cluster.ports().socketAddress(node, kind))
                .toList();
    }
}
