package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.config.CopyLimits;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.ReplicationKeys;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.replication.LeaderLinks;
import io.braid.broker.replication.ReplicaFetchSettings;
import io.braid.broker.replication.ReplicationHandler;
import io.braid.broker.shard.FollowListener;
import io.braid.broker.shard.ShardReplication;
import io.braid.broker.start.StartGate;
import io.braid.broker.tls.ClusterTls;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.network.ConnectionQuota;
import io.braid.protocol.network.InFlightBytes;
import io.braid.protocol.network.LargeFrames;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ExecutorService;

/**
 * The network side of replication: the inter-broker listener, and the connections to the leaders that this broker
 * follows. Owned by the thread that starts and stops the node.
 */
final class ReplicationRole implements Component {
    private static final long EXPIRY_INTERVAL_MS = 1000;
    private static final int READER_THREADS = 2;
    private static final int MAX_REQUEST_BYTES = 16 << 20;
    private static final int MAX_CLIENT_BYTES = 1 << 20; // the room for a forwarded client's identity
    private static final int MAX_REQUESTS_IN_FLIGHT = 64;
    private static final int MAX_UNSENT_BYTES = 64 << 20; // keep reading acks while entries are being sent
    private static final Duration CLOSE_TIMEOUT = Duration.ZERO; // waiting followers retry at the new leader

    private final NodeConfig config;
    private final CopySettings copying;
    // Owned by the thread that applies images.
    private final ThrottledShards throttled;
    private CopyLimits copyLimits;
    private Set<Integer> namedShards = Set.of();
    private long namedBytesPerSecond = Long.MAX_VALUE;

    private final ExecutorService readers;
    private final ReplicationHandler handler;
    private final LeaderLinks links;
    private final StartGate gate = new StartGate();
    private final ProtocolServer server;

    /**
     * Binds the inter-broker listener. Requests wait until {@link #open} is called, except those for the
     * metadata, which do not depend on the recovery of the logs.
     *
     * @param others handles the inter-broker APIs that are not part of replication
     */
    ReplicationRole(
            BrokerContext node,
            ClusterTls tls,
            ConnectionQuota connections,
            RequestHandler others,
            EventLoopGroup group)
            throws IOException {
        this.config = node.config();
        // Shards may still respond to followers after shutdown, when their connections are closed.
        this.readers = NodeRuntime.discarding(node.runtime().pool("braid-replica-reader-%d", READER_THREADS));
        this.copying = new CopySettings(config);
        this.copyLimits = copying.of(ClusterImage.EMPTY);
        int brokerId = config.node().nodeId();
        this.throttled = new ThrottledShards(brokerId);
        ShardReplication replicated = node.shards().replication();
        this.handler = new ReplicationHandler(
                node.runtime(),
                brokerId,
                replicated,
                new LedHighWatermarks(node.metadata()::image, node.shards(), readers),
                others,
                node.metadata(),
                readers);

        this.links = new LeaderLinks(
                new ReplicaFetchSettings(
                        brokerId,
                        config.get(ReplicationKeys.FETCH_MAX_BYTES),
                        config.get(ReplicationKeys.FETCH_WAIT_MAX_MS),
                        copyLimits,
                        tls.options()
                                .withMemory(new LargeFrames(node.memory().bytes(MemoryShare.REPLICATION_RESPONSES)))),
                replicated,
                replicated,
                node.metadata(),
                group);
        HostPort at = config.listeners().interBroker();
        ServerConfig defaults = tls.secured(ServerConfig.of(ReplicationApis.LISTENER, at.host(), at.port()))
                .withConnections(connections);
        this.server = ProtocolServer.bind(
                defaults.withMaxFrameBytes(
                                Math.max(MAX_REQUEST_BYTES, enclosing(config.get(NodeKeys.SOCKET_REQUEST_MAX_BYTES))),
                                enclosing(MAX_REQUEST_BYTES))
                        .withInFlight(
                                MAX_REQUESTS_IN_FLIGHT,
                                defaults.maxInFlightBytes(),
                                MAX_UNSENT_BYTES,
                                new InFlightBytes(node.memory().bytes(MemoryShare.PEER_REQUESTS))),
                ReplicationApis.CATALOG,
                group,
                context -> (context.apiKey() == ReplicationApis.FETCH_METADATA ? others : gate).handle(context),
                node.metrics().requests());
    }

    /** Returns the maximum size of a client request once it is wrapped with the client's identity for forwarding. */
    private static int enclosing(int requestBytes) {
        return (int) Math.min(Integer.MAX_VALUE, (long) requestBytes + MAX_CLIENT_BYTES);
    }

    InetSocketAddress address() {
        return server.localAddress();
    }

    /** Returns the endpoint that this broker advertises to other brokers. */
    Endpoint endpoint() {
        HostPort advertised = config.listeners().interBrokerAdvertised();
        return new Endpoint(
                ReplicationApis.LISTENER,
                advertised.host(),
                advertised.port() == 0 ? address().getPort() : advertised.port());
    }

    /** Returns the listener that the shards notify of the leaders to follow. */
    FollowListener followed() {
        return links;
    }

    /** Starts to serve requests from other brokers. */
    void open() {
        gate.open(handler);
    }

    @Override
    public void beforeImage(ClusterImage image) {
        handler.onImage(image);
        links.onImage(image);
        CopyLimits limits = copying.of(image);
        if (!limits.equals(copyLimits)) {
            copyLimits = limits;
            links.setCopyLimits(limits);
        }
        throttleNamedShards(image);
    }

    /** Scans the topics only while a rate is set, which is rare. */
    private void throttleNamedShards(ClusterImage image) {
        long rate = copying.namedBytesPerSecond(image);
        Set<Integer> shardIds = Set.of();
        if (rate == Long.MAX_VALUE) {
            throttled.reset();
        } else {
            shardIds = throttled.in(image);
        }
        if (rate != namedBytesPerSecond || !shardIds.equals(namedShards)) {
            namedBytesPerSecond = rate;
            namedShards = shardIds;
            links.throttleShards(shardIds, rate);
        }
    }

    /** Periodically releases the snapshots that followers no longer need. */
    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(EXPIRY_INTERVAL_MS, handler::expire);
    }

    /** Stops following and serving, and drops requests in flight. {@link #followed} must not be notified afterward. */
    @Override
    public void close() {
        links.close();
        server.close(CLOSE_TIMEOUT);
        handler.close();
        readers.shutdown();
    }
}
