package io.braid.broker;

import io.braid.broker.admin.ListingQueue;
import io.braid.broker.admin.ResponseLimits;
import io.braid.broker.archive.erasure.Tombstones;
import io.braid.broker.audit.ChangeAudit;
import io.braid.broker.authentication.Passwords;
import io.braid.broker.component.Component;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.key.GatewayKeys;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.Listener;
import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.broker.descriptor.NamedTopics;
import io.braid.broker.descriptor.TopicPrefetch;
import io.braid.broker.gateway.DirectData;
import io.braid.broker.gateway.ForwardedData;
import io.braid.broker.gateway.Gateway;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.gateway.RemoteClients;
import io.braid.broker.handler.GatewayView;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.http.RegistryTunnel;
import io.braid.broker.http.api.HttpApi;
import io.braid.broker.metrics.Metric;
import io.braid.broker.queue.session.ShareFetchHandler;
import io.braid.broker.quota.ClientThrottle;
import io.braid.broker.reader.ReaderServices;
import io.braid.broker.reader.SharedReader;
import io.braid.broker.resource.ClientConnections;
import io.braid.broker.resource.DescriptorWatch;
import io.braid.broker.start.StartGate;
import io.braid.broker.writer.Append;
import io.braid.broker.writer.AppendKeysHandler;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.InFlightBytes;
import io.braid.protocol.network.LargeFrames;
import io.braid.protocol.network.ProtocolServer;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.network.ReservedPort;
import io.braid.protocol.network.ServerConfig;
import io.braid.protocol.network.SocketOptions;
import io.braid.protocol.page.PageApis;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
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
final class ClientListeners implements Component {
    private final BrokerContext node;
    private final DataRole data;
    private final ShareFetchHandler shares;
    private final Passwords passwords;
    private final TopicPrefetch prefetch;
    private final StartGate gate = new StartGate();
    private final InFlightBytes inFlight;
    private final ClientConnections connections;
    private final List<ProtocolServer> servers = new ArrayList<>();
    private final RegistryTunnel registry = new RegistryTunnel();
    private final Optional<ApplicationListener> streams;
    private final Optional<MqttListener> mqtt;
    private Optional<HttpInterface> http = Optional.empty();

    // Null until the listeners are bound.
    private Gateway gateway;
    private InternalRequests requests;
    private DataService records;
    private SharedReader reader;
    private StreamWriting writing;
    private RequestHandler chain;

    ClientListeners(
            BrokerContext node,
            DataRole data,
            ShareFetchHandler shares,
            Passwords passwords,
            TopicPrefetch prefetch,
            DescriptorWatch descriptors) {
        this.node = node;
        this.data = data;
        this.shares = shares;
        this.passwords = passwords;
        this.prefetch = prefetch;
        this.inFlight = new InFlightBytes(node.memory().bytes(MemoryShare.CLIENT_REQUESTS));
        this.connections = new ClientConnections(node.values(), node.runtime().names(), descriptors);
        node.metrics().bind(Metric.CONNECTIONS_LIMIT, connections::effectiveLimit);
        connections.quota().admit(data.quotas()::admits);
        this.streams = node.values()
                .get(ApplicationListenerKeys.LISTENER)
                .map(address -> new ApplicationListener(node, descriptors.budget()));
        this.mqtt = node.values().get(MqttKeys.LISTENER).map(address -> new MqttListener(node, descriptors.budget()));
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        table.vendor(PageApis.api(PageApis.SCHEMA_REGISTRY), registry);
        table.vendor(
                KeyApis.api(KeyApis.APPEND_KEYS),
                new AppendKeysHandler(
                        () -> writing.writer(),
                        node.metadata()::image,
                        node.authorizer(),
                        (image, topic) -> !topic.isView()
                                && node.topicSettings().of(image, topic).keyIndex()));
    }

    /** Returns the handler for client requests that the gateways of other brokers forward to this broker. */
    RemoteClients remoteClients(HandlerTable table) {
        return new RemoteClients(node.id(), node.metadata(), table, gate, inFlight, this::endFetchWait);
    }

    /** Makes a client's waiting fetch respond immediately. Call on the event loop of its connection. */
    private void endFetchWait(ConnectionState client) {
        // The fetch may still be waiting for its topics.
        prefetch.run(client, NamedTopics.NONE, () -> {
            data.endWait(client);
            shares.endWait(client);
        });
    }

    /** Starts to accept connections on the reserved ports, one for each entry of {@code listeners}. */
    void bind(HandlerTable table, List<ReservedPort> ports, NodeSecurity security, EventLoopGroup group)
            throws IOException {
        gateway = createGateway(table, security);
        requests = new InternalRequests(gateway);
        records = new DirectData(
                node.id(),
                node.metadata()::image,
                gate::isOpen,
                data.quotas(),
                data.loads(),
                table,
                data.appends(),
                requests,
                new ForwardedData(requests));
        writing = StreamWriting.of(node, gateway, requests, records);
        reader = new SharedReader(new ReaderServices(
                records,
                requests,
                gateway,
                node.metadata(),
                node.authorizer(),
                caller -> data.quotas().readQuota(caller.principal().name(), caller.clientId()),
                node.clients().sessionHeap(),
                node.pools().readers()));
        ResponseLimits responses =
                new ResponseLimits(node.runtime(), node.clients().responses(), table);
        ClientThrottle throttle = new ClientThrottle(
                table,
                node.metadata()::image,
                node.authorizer(),
                data.quotas(),
                node.memory().bytes(MemoryShare.CLIENT_REQUESTS));
        chain = prefetch.before(responses.before(ListingQueue.before(new ChangeAudit(throttle))));
        Set<String> gateways = GatewayView.of(node.config()).listeners();
        NodeConfig config = node.config();
        int maxRequestBytes = config.get(NodeKeys.SOCKET_REQUEST_MAX_BYTES);
        long maxIdleMs = config.get(NodeKeys.CONNECTIONS_MAX_IDLE_MS);
        SocketOptions socket = new SocketOptions(
                config.get(NodeKeys.SOCKET_LISTEN_BACKLOG),
                config.get(NodeKeys.SOCKET_SEND_BUFFER_BYTES),
                config.get(NodeKeys.SOCKET_RECEIVE_BUFFER_BYTES));
        for (int i = 0; i < ports.size(); i++) {
            Listener listener = config.listeners().clients().get(i);
            ReservedPort port = ports.get(i);
            ServerConfig defaults =
                    ServerConfig.of(listener.name(), listener.address().host(), port.port());
            ServerConfig server = defaults.withMaxFrameBytes(
                            maxRequestBytes, Math.min(maxRequestBytes, defaults.maxPlainFrameBytes()))
                    .withConnections(connections.quota())
                    .withTimeouts(
                            maxIdleMs < 0 ? Duration.ofDays(36_500) : Duration.ofMillis(maxIdleMs),
                            defaults.frameTimeout())
                    .withInFlight(
                            defaults.maxInFlightRequests(),
                            Math.max(defaults.maxInFlightBytes(), maxRequestBytes),
                            (int) Math.min(Integer.MAX_VALUE, config.get(NodeKeys.CONNECTION_MAX_RESPONSE_BYTES)),
                            inFlight)
                    .withSecurity(security.clients().get(i))
                    .withBudgets(node.clients().connections());
            Optional<Gateway> forwarding = Optional.of(gateway).filter(any -> gateways.contains(listener.name()));
            ProtocolServer bound = port.handOver(() -> ProtocolServer.bind(
                    server,
                    socket,
                    forwarding.map(Gateway::catalog).orElse(table.catalog()),
                    group,
                    forwarding.map(responses::before).orElse(gate),
                    node.metrics().requests()));
            servers.add(bound);
            if (server.security().tls().isPresent()) {
                node.metrics().bind(Metric.HANDSHAKES_WAITING, bound::handshakesWaiting, listener.name());
            }
        }
        node.metrics().bind(Metric.REQUEST_BYTES_HELD, inFlight::usedBytes);
    }

    private Gateway createGateway(HandlerTable table, NodeSecurity security) {
        Gateway created = new Gateway(
                node.id(),
                node.metadata(),
                table,
                gate,
                prefetch,
                this::endFetchWait,
                shares,
                security.cluster()
                        .options()
                        .withMemory(new LargeFrames(Math.min(
                                node.memory().bytes(MemoryShare.GATEWAY_RESPONSES),
                                node.memory().bytes(MemoryShare.FETCHED_RECORDS)))),
                new Gateway.Settings(
                        node.values().get(GatewayKeys.HOLD_MS),
                        node.values().get(GatewayKeys.HOLD_MAX_BYTES),
                        node.clients().sessionHeap(),
                        data.fetch().rejections()));
        node.metrics().bind(Metric.PURGATORY, created::heldRequests, "gateway");
        node.metrics().bind(Metric.GATEWAY_BYTES_HELD, created::heldBytes);
        return created;
    }

    void open() {
        gate.open(chain);
    }

    /** Returns a writer that works once the listeners are bound. It uses one event loop, on which appends are combined. */
    Tombstones.Writer tombstoneWriter(EventLoopGroup group) {
        EventExecutor loop = group.iterator().next();
        return (caller, topic, partition, record) -> writing.writer()
                .append(
                        new Sender(caller, loop, pauseMs -> {}, () -> false),
                        Append.of(topic, partition, List.of(record)));
    }

    ClientConnections connections() {
        return connections;
    }

    /** Opens the REST API and MQTT, once the listeners are bound. */
    HttpApi openHttp(NodeSecurity security) throws IOException {
        if (mqtt.isPresent()) {
            mqtt.get()
                    .open(
                            mqtt.get().services(records, writing.writer(), reader, requests, data.stored()),
                            security.mqtt(),
                            passwords,
                            data.quotas());
        }
        http = Optional.of(HttpInterface.open(
                node,
                data.stored()::stored,
                passwords,
                gateway,
                records,
                reader,
                writing,
                mqtt.map(MqttListener::server)));
        registry.open(http.get().admin()::serve);
        if (streams.isPresent()) {
            streams.get().open(http.get(), security.streams(), data.quotas());
        }
        return http.get().admin();
    }

    Optional<InetSocketAddress> streamAddress() {
        return streams.map(ApplicationListener::address);
    }

    Optional<InetSocketAddress> mqttAddress() {
        return mqtt.map(MqttListener::address);
    }

    /** Ends the MQTT connections while this broker can still store their sessions. */
    void drainMqtt() {
        mqtt.ifPresent(MqttListener::drain);
    }

    List<InetSocketAddress> addresses() {
        return servers.stream().map(ProtocolServer::localAddress).toList();
    }

    @Override
    public void close() {
        mqtt.ifPresent(MqttListener::close);
        http.ifPresent(open -> open.dispatcher().close());
        servers.forEach(ProtocolServer::close);
        if (gateway != null) {
            reader.close();
            gateway.close();
        }
        streams.ifPresent(ApplicationListener::close);
    }
}
