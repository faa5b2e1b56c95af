package io.braid.protocol.network;

import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.EventExecutor;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Provides TLS for the connections of one listener, and queues their handshakes on each event loop; see
 * {@link HandshakeQueue}. Each listener has its own queues, so a burst of connections on one does not delay another.
 * Thread-safe.
 */
public final class TlsTurns {
    private final Map<EventExecutor, HandshakeQueue> lines = new ConcurrentHashMap<>();

    /**
     * Returns the TLS handler for a new connection. The following handlers receive {@link HandshakeTurn} events, and
     * must close the connection if its client is too slow.
     *
     * @param loop the connection's event loop
     * @param contexts called when the handshake starts
     */
    public ChannelHandler handler(EventExecutor loop, Supplier<SslContext> contexts) {
        return new HandshakeGate(lines.computeIfAbsent(loop, TlsTurns::lineOf), contexts);
    }

    /** Uses scheduled tasks, which Netty picks up once per iteration, whereas it runs many submitted tasks in a row. */
    private static HandshakeQueue lineOf(EventExecutor loop) {
        return new HandshakeQueue(
                (task, delayNs) -> {
                    var unused = loop.schedule(task, delayNs, TimeUnit.NANOSECONDS);
                },
                NodeRuntime.of(loop)::nowNs);
    }

    /** Returns the number of queued handshakes. May be called on any thread. */
    public int waiting() {
        int all = 0;
        for (HandshakeQueue line : lines.values()) {
            all += line.size();
        }
        return all;
    }
}
