package io.braid.broker;

import io.braid.broker.config.GatewayKeys;
import io.braid.broker.config.Listener;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.gateway.Gateway;
import io.braid.broker.gateway.RemoteClients;
import io.braid.broker.handler.GatewayView;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.metrics.NodeGauges;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.peer.PeerHandlers;
import io.braid.protocol.network.InFlightBytes;
import io.braid.protocol.network.LargeFrames;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.ReservedPort;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.network.SocketOptions;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The broker's client listeners, and the gateway that serves the gateway listeners and the REST API. Requests wait until
 * {@link #open} is called. Owned by the thread that starts and stops the node.
 */
final class ClientListeners implements AutoCloseable {
    private final NodeConfig config;
    private final MetadataSource metadata;
    private final NodeHandlers handlers;
    private final NodeMetrics metrics;
    private final DirectMemory memory;
    private final StartGate gate = new StartGate();
    private final InFlightBytes inFlight;
    private final ClientConnections connections;
    private final List<ProtocolServer> servers = new ArrayList<>();
    private Gateway gateway; // null until the listeners are bound

    ClientListeners(
            NodeConfig config,
            MetadataSource metadata,
            NodeHandlers handlers,
            NodeMetrics metrics,
            DirectMemory memory) {
        this.config = config;
        this.metadata = metadata;
        this.handlers = handlers;
        this.metrics = metrics;
        this.memory = memory;
        this.inFlight = new InFlightBytes(memory.requestBytes());
        this.connections = new ClientConnections(config.values(), handlers.background());
        connections.quota().admit(handlers.quotas()::admits);
    }

    /** Registers the handler for client requests that the gateways of other brokers forward to this broker. */
    void addTo(PeerHandlers peerHandlers) {
        new RemoteClients(config.node().nodeId(), metadata, handlers.table(), gate, inFlight, handlers::endFetchWait)
                .addTo(peerHandlers);
    }

    /** Starts to accept connections on the reserved ports, one for each entry of {@code listeners}. */
    void bind(List<ReservedPort> ports, NodeSecurity security, EventLoopGroup group) throws IOException {
        gateway = createGateway(security);
        HandlerTable table = handlers.table();
        Set<String> gateways = GatewayView.of(config).listeners();
        NodeConfig.Network network = config.network();
        for (int i = 0; i < ports.size(); i++) {
            Listener listener = config.listeners().clients().get(i);
            ReservedPort port = ports.get(i);
            ServerConfig defaults =
                    ServerConfig.of(listener.name(), listener.address().host(), port.port());
            ServerConfig server = defaults.withMaxFrameBytes(
                            network.maxRequestBytes(),
                            Math.min(network.maxRequestBytes(), defaults.maxPlainFrameBytes()))
                    .withConnections(connections.quota())
                    .withTimeouts(
                            network.maxIdleMs() < 0 ? Duration.ofDays(36_500) : Duration.ofMillis(network.maxIdleMs()),
                            defaults.frameTimeout())
                    .withInFlight(
                            defaults.maxInFlightRequests(),
                            Math.max(defaults.maxInFlightBytes(), network.maxRequestBytes()),
                            (int) Math.min(Integer.MAX_VALUE, network.maxConnectionResponseBytes()),
                            inFlight)
                    .withSecurity(security.clients().get(i))
                    .withBudgets(handlers.clients().connections());
            Optional<Gateway> forwarding = Optional.of(gateway).filter(any -> gateways.contains(listener.name()));
            ProtocolServer bound = port.handOver(() -> ProtocolServer.bind(
                    server,
                    new SocketOptions(network.backlog(), network.sendBufferBytes(), network.receiveBufferBytes()),
                    forwarding.map(Gateway::catalog).orElse(table.catalog()),
                    group,
                    forwarding.map(handlers.responses()::before).orElse(gate),
                    metrics.requests()));
            servers.add(bound);
            if (server.security().tls().isPresent()) {
                metrics.gauges().bind(NodeGauges.Labeled.HANDSHAKES_WAITING, listener.name(), bound::handshakesWaiting);
            }
        }
        metrics.gauges().bind(NodeGauges.Level.REQUEST_BYTES_HELD, inFlight::usedBytes);
    }

    private Gateway createGateway(NodeSecurity security) {
        Gateway created = new Gateway(
                config.node().nodeId(),
                metadata,
                handlers.table(),
                gate,
                handlers::endFetchWait,
                handlers.queues().shares(),
                security.cluster().options().withMemory(new LargeFrames(memory.fetchBytes())),
                new Gateway.Settings(
                        config.values().get(GatewayKeys.HOLD_MS),
                        config.values().get(GatewayKeys.HOLD_MAX_BYTES),
                        handlers.clients().sessionHeap(),
                        handlers.sessionRejections()));
        metrics.gauges().bind(NodeGauges.Labeled.PURGATORY, "gateway", created::heldRequests);
        metrics.gauges().bind(NodeGauges.Level.GATEWAY_BYTES_HELD, created::heldBytes);
        return created;
    }

    void open() {
        gate.open(handlers.clientHandler());
    }

    ClientConnections connections() {
        return connections;
    }

    Gateway gateway() {
        return gateway;
    }

    List<InetSocketAddress> addresses() {
        return servers.stream().map(ProtocolServer::localAddress).toList();
    }

    @Override
    public void close() {
        servers.forEach(ProtocolServer::close);
        if (gateway != null) {
            gateway.close();
        }
    }
}
