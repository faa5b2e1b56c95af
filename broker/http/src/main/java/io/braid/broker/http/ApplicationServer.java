package io.braid.broker.http;

import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.TlsTurns;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The sockets and event loops of {@code stream.listener}. Thread-safe. */
public final class ApplicationServer implements AutoCloseable {
    /** Longer than the 60 s for which many load balancers reuse an idle connection. */
    private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(75);

    private static final long CLOSE_MS = 2000;

    private final NodeRuntime runtime;
    private final EventLoopGroup loops;
    /** A busy event loop accepts only 16 connections per pass, which is too slow for the readers of a failed node. */
    private final EventLoopGroup acceptLoop;

    private final DescriptorBudget descriptors;
    private final Map<EventExecutor, OpenConnections> connections = new LinkedHashMap<>();
    private volatile Channel acceptor; // null until the address is bound

    /**
     * Starts the event loops.
     *
     * @param idleBytes the memory for connections that have no admitted request
     */
    public ApplicationServer(NodeRuntime runtime, int threads, long idleBytes, DescriptorBudget descriptors) {
        this.runtime = runtime;
        this.descriptors = descriptors;
        this.acceptLoop = runtime.eventLoops("stream-acceptor", 1);
        this.loops = runtime.eventLoops("stream-network", threads);
        loops.forEach(loop -> connections.put(loop, OpenConnections.ofStreams(idleBytes / threads, descriptors)));
    }

    /** Starts to serve, and returns the bound address. Call it only once. */
    public InetSocketAddress bind(
            InetSocketAddress address, HttpService service, ListenerSecurity security, NetworkListener events)
            throws IOException {
        acceptor = new HttpPort(
                        true, service, security, new TlsTurns(), CONNECTION_TIMEOUT, new DateHeader(runtime::wallMs))
                .bind(runtime, address, acceptLoop, loops, connections::get);
        acceptor.pipeline().addFirst(descriptors.gate(DescriptorBudget.Priority.CLIENT, "STREAM", events));
        return (InetSocketAddress) acceptor.localAddress();
    }

    public long connectionCount() {
        return connections.values().stream().mapToLong(OpenConnections::sockets).sum();
    }

    /** Closes the listener and its connections immediately. */
    @Override
    public void close() {
        if (acceptor != null && !loops.isShuttingDown()) {
            acceptor.close().awaitUninterruptibly(CLOSE_MS);
            connections.forEach((loop, open) -> loop.submit(open::closeAll).awaitUninterruptibly(CLOSE_MS));
        }
        acceptLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(CLOSE_MS);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(CLOSE_MS);
    }
}
