package io.braid.broker.replication;

import io.braid.broker.peer.ReplicationApis;
import io.braid.image.BrokerImage;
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
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Keeps one connection to each broker. A connection is opened by the first request. A host that loses power closes no
 * socket, so the connection is replaced not only when it closes, but also when the broker has registered again or has
 * been silent for the entire timeout of a request. Thread-safe.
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

    /** The connection to one registration of a broker. */
    private static final class Peer {
        private final Endpoint at;
        private final long brokerEpoch;
        private final CompletableFuture<ProtocolClient> client;
        private final AtomicLong responses = new AtomicLong();
        private final AtomicInteger inFlight = new AtomicInteger();
        private volatile boolean silent;

        Peer(Endpoint at, long brokerEpoch, CompletableFuture<ProtocolClient> client) {
            this.at = at;
            this.brokerEpoch = brokerEpoch;
            this.client = client;
        }

        boolean usable(Endpoint now, long epochNow) {
            return at.equals(now)
                    && brokerEpoch >= epochNow
                    && !silent
                    && (!client.isDone()
                            || (!client.isCompletedExceptionally()
                                    && client.join().isOpen()));
        }

        /** Closes a silent connection only after its last request, because a slow one, such as an upload, may succeed. */
        CompletableFuture<ApiMessage> send(short apiKey, ApiMessage request, Duration timeout) {
            long before = responses.get();
            inFlight.incrementAndGet();
            return client.thenCompose(connected -> connected
                    .send(apiKey, VERSION, request, timeout)
                    .whenComplete((response, failure) -> {
                        if (failure == null) {
                            responses.incrementAndGet();
                        } else if (failure instanceof TimeoutException && responses.get() == before) {
                            silent = true;
                        }
                        if (inFlight.decrementAndGet() == 0 && silent) {
                            connected.close();
                        }
                    }));
        }

        void close() {
            var unused = client.thenAccept(ProtocolClient::close);
        }
    }

    @Override
    public CompletableFuture<ApiMessage> send(int brokerId, short apiKey, ApiMessage request, Duration timeout) {
        Optional<BrokerImage> broker = membership.image().broker(brokerId);
        Optional<Endpoint> at = broker.flatMap(found -> found.endpoint(ReplicationApis.LISTENER));
        if (at.isEmpty() || closed) {
            return CompletableFuture.failedFuture(new IOException("unknown broker " + brokerId));
        }
        Peer peer = peers.compute(brokerId, (id, known) -> {
            if (known != null && known.usable(at.get(), broker.get().epoch())) {
                return known;
            }
            if (known != null && !known.silent) {
                known.close();
            }
            return new Peer(
                    at.get(),
                    broker.get().epoch(),
                    ProtocolClient.connect(at.get().host(), at.get().port(), ReplicationApis.CATALOG, group, options));
        });
        return peer.send(apiKey, request, timeout);
    }

    @Override
    public void close() {
        closed = true;
        peers.values().forEach(Peer::close);
        peers.clear();
    }
}
