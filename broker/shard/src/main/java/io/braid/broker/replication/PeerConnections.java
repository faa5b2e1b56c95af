package io.braid.broker.replication;

import io.braid.broker.peer.ReplicationApis;
import io.braid.image.Endpoint;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ProtocolClient;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Keeps one connection to each broker. A connection is opened by the first request, and reopened after it closes or the
 * broker's address changes. Thread-safe.
 */
public final class PeerConnections implements PeerCalls, AutoCloseable {
    private static final short VERSION = 0;

    private final ClusterView membership;
    private final EventLoopGroup group;
    private final ConnectOptions options;
    private final Map<Integer, Peer> peers = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** Creates the pool without connecting to any broker. */
    public PeerConnections(ClusterView membership, EventLoopGroup group, ConnectOptions options) {
        this.membership = membership;
        this.group = group;
        this.options = options;
    }

    private record Peer(Endpoint at, CompletableFuture<ProtocolClient> client) {
        boolean usable(Endpoint now) {
            boolean failed = client.isCompletedExceptionally();
            return at.equals(now)
                    && !failed
                    && (!client.isDone() || client.join().isOpen());
        }

        void close() {
            var unused = client.thenAccept(ProtocolClient::close);
        }
    }

    @Override
    public CompletableFuture<ApiMessage> send(int brokerId, short apiKey, ApiMessage request, Duration timeout) {
        Optional<Endpoint> at =
                membership.image().broker(brokerId).flatMap(broker -> broker.endpoint(ReplicationApis.LISTENER));
        if (at.isEmpty() || closed) {
            return CompletableFuture.failedFuture(new IOException("unknown broker " + brokerId));
        }
        Peer peer = peers.compute(brokerId, (id, known) -> {
            if (known != null && known.usable(at.get())) {
                return known;
            }
            if (known != null) {
                known.close();
            }
            return new Peer(
                    at.get(),
                    ProtocolClient.connect(at.get().host(), at.get().port(), ReplicationApis.CATALOG, group, options));
        });
        return peer.client().thenCompose(client -> client.send(apiKey, VERSION, request, timeout));
    }

    @Override
    public void close() {
        closed = true;
        peers.values().forEach(Peer::close);
        peers.clear();
    }
}
