package io.braid.broker.replication;

import io.braid.broker.peer.ReplicationApis;
import io.braid.image.BrokerImage;
import io.braid.image.Endpoint;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.network.ReconnectingLink;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiMessage;

/** Keeps one {@link ReconnectingLink} to each broker, and replaces it when the broker has registered again. Thread-safe. */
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

    /** The connection to one registration of a broker. */
    private record Peer(Endpoint at, long brokerEpoch, ReconnectingLink link) {}

    @Override
    public CompletableFuture<ApiMessage> send(int brokerId, short apiKey, ApiMessage request, Duration timeout) {
        Optional<BrokerImage> broker = membership.image().broker(brokerId);
        Optional<Endpoint> at = broker.flatMap(found -> found.endpoint(ReplicationApis.LISTENER));
        if (at.isEmpty() || closed) {
            return CompletableFuture.failedFuture(new IOException("unknown broker " + brokerId));
        }
        Peer peer = peers.compute(brokerId, (id, known) -> {
            if (known != null
                    && known.at().equals(at.get())
                    && known.brokerEpoch() >= broker.get().epoch()) {
                return known;
            }
            if (known != null) {
                known.link().close();
            }
            return new Peer(
                    at.get(),
                    broker.get().epoch(),
                    new ReconnectingLink(
                            () -> ProtocolClient.connect(
                                    at.get().host(), at.get().port(), ReplicationApis.CATALOG, group, options),
                            ReconnectingLink.Retirement.WHEN_IDLE));
        });
        return peer.link().send(apiKey, VERSION, request, timeout);
    }

    @Override
    public void close() {
        closed = true;
        peers.values().forEach(peer -> peer.link().close());
        peers.clear();
    }
}
