package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.handler.Futures;
import io.braid.broker.produce.ReservedHeader;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyListPosition;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.ReadKeysResponse.ListedKey;
import io.braid.protocol.limit.LogLimiter;
import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.network.NetworkListener;
import io.braid.protocol.network.TlsTurns;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.mqtt.MqttDecoder;
import io.netty.handler.codec.mqtt.MqttEncoder;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port and the event loops of {@code mqtt.listener}. Thread-safe. */
public final class MqttServer implements AutoCloseable {
    /** Names a message's authenticated publisher. Every broker must reserve it, even one without the listener. */
    public static final ReservedHeader OWNER_HEADER = new ReservedHeader(
            MessageHeaders.OWNER,
            Access.LISTENER,
            (image, topic) -> image.topic(MqttTopicNames.retained(topic)).isPresent());

    private static final Logger LOG = LoggerFactory.getLogger(MqttServer.class);
    private static final long CLOSE_MS = 3_000;
    private static final long MAINTENANCE_MS = 500;
    private static final int MAX_READ_BYTES = 64 << 10;
    private static final int LISTING_BYTES = 1 << 20;

    /** One session. {@code sinceMs} is the time at which its latest connection began or ended. */
    public record SessionInfo(
            String owner,
            String clientId,
            boolean connected,
            int brokerId,
            String address,
            long sinceMs,
            long expirySeconds,
            List<String> filters,
            int inFlight,
            boolean hasWill) {}

    /** Some sessions, and the start of the next page unless the listing has ended. */
    public record SessionPage(List<SessionInfo> sessions, Optional<KeyListPosition> next) {}

    final MqttServices services;
    final Logins logins;
    final ConfigValues values;
    final NameRoutes routes;
    final SessionSweeper sweeper;
    final RetainedMoves moves;

    /** The latest connection of each session on this node. */
    final Map<String, Session> owners = new ConcurrentHashMap<>();

    private final MqttTopics topics;
    private final SessionWatch watch;
    private final MqttCounters counters = new MqttCounters();
    private final LogLimiter warnings = new LogLimiter(1_000);
    private final EventLoopGroup acceptLoop;
    private final EventLoopGroup loops;
    private final Map<EventExecutor, Worker> workers = new LinkedHashMap<>();
    private final Worker first;
    private volatile Channel acceptor; // null until the address is bound

    public MqttServer(MqttServices services, Logins logins, int threads) {
        this.services = services;
        this.logins = logins;
        this.values = logins.values();
        this.routes = NameRoutes.of(values.get(MqttKeys.ROUTES), values.get(MqttKeys.DEFAULT_TOPIC));
        this.topics = new MqttTopics(services, routes);
        this.acceptLoop = services.metadata().runtime().eventLoops("mqtt-acceptor", 1);
        this.loops = services.metadata().runtime().eventLoops("mqtt-network", threads);
        loops.forEach(loop -> workers.put(loop, new Worker(this, loop)));
        this.first = workers.values().iterator().next();
        this.sweeper = new SessionSweeper(first);
        this.moves = new RetainedMoves(first);
        this.watch = new SessionWatch(first);
    }

    /** Starts to serve, and returns the bound address. Call it only once. */
    public InetSocketAddress bind(DescriptorBudget descriptors, NetworkListener events) throws IOException {
        HostPort address = values.get(MqttKeys.LISTENER).orElseThrow();
        TlsTurns handshakes = new TlsTurns();
        ChannelFuture bound = new ServerBootstrap()
                .group(acceptLoop, loops)
                .channelFactory(services.metadata().runtime().serverSockets())
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new AdaptiveRecvByteBufAllocator(64, 512, MAX_READ_BYTES))
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        Connection connection = new Connection(workers.get(channel.eventLoop()), channel);
                        logins.security()
                                .tls()
                                .ifPresent(tls ->
                                        channel.pipeline().addLast(handshakes.handler(channel.eventLoop(), tls)));
                        int maxBytes = values.get(MqttKeys.MAX_PACKET_BYTES);
                        channel.pipeline()
                                .addLast(
                                        new WebSocketSwitch(connection, maxBytes),
                                        new PacketMeter(connection, maxBytes),
                                        new MqttDecoder(maxBytes),
                                        MqttEncoder.INSTANCE,
                                        connection);
                    }
                })
                .bind(address.toBind())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on " + address + " (mqtt.listener): "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        acceptor = bound.channel();
        acceptor.pipeline().addFirst(descriptors.gate(DescriptorBudget.Priority.CLIENT, Access.LISTENER, events));
        first.post(this::maintain);
        return (InetSocketAddress) acceptor.localAddress();
    }

    /** Creates the topics early if it can, so that a Kafka client does not create them without an index. */
    private void maintain() {
        if (!acceptor.isOpen()) {
            return;
        }
        first.after(MAINTENANCE_MS, this::maintain);
        ClusterImage image = first.image();
        if (services.topics().isClusterFormed(image)) {
            var unused = prepare(); // a client's CONNECT reports a failure
        }
        if (image.topic(MqttTopicNames.SESSIONS).filter(TopicImage::isWritable).isPresent()) {
            sweeper.poll();
            watch.checkIsolation();
        }
    }

    /** Completes on any thread once this node can claim sessions. */
    CompletableFuture<Void> prepare() {
        return topics.ensure().thenCompose(exist -> watch.ready()).thenRun(moves::start);
    }

    public MqttCounters counters() {
        return counters;
    }

    /** Lists the cluster's sessions whose key, {@code OWNER/CLIENT_ID}, has a prefix. The caller must authorize its user. */
    public CompletableFuture<SessionPage> sessions(String keyPrefix, Optional<KeyListPosition> after, int limit) {
        if (first.image().topic(MqttTopicNames.SESSIONS).isEmpty()) {
            return CompletableFuture.completedFuture(new SessionPage(List.of(), Optional.empty()));
        }
        KeyListQuery query =
                new KeyListQuery(MqttTopicNames.SESSIONS, Utils.utf8(keyPrefix), after, limit, true, LISTING_BYTES);
        return Worker.done()
                .thenComposeAsync(any -> first.keys(Access.NODE).list(query), first.loop)
                .thenApply(page -> new SessionPage(
                        page.keys().stream()
                                .flatMap(listed -> describe(listed).stream())
                                .toList(),
                        page.next()));
    }

    private Optional<SessionInfo> describe(ListedKey listed) {
        String[] key = Utils.utf8(listed.key()).split("/", 2);
        return SessionStore.decode(listed.latest().value())
                .filter(state -> key.length == 2 && !SessionStore.isExpired(state, first.runtime.wallMs()))
                .map(state -> new SessionInfo(
                        key[0],
                        key[1],
                        state.connected() && SessionSweeper.isRunning(first.image(), state),
                        state.brokerId(),
                        state.address(),
                        state.sinceMs(),
                        state.expirySeconds(),
                        state.subscribed().filters().stream()
                                .map(filter -> filter.options().text())
                                .toList(),
                        state.subscribed().inFlight().size(),
                        state.will().isPresent()));
    }

    void warn(String client, Rejection cause) {
        if (warnings.tryAcquire(first.runtime.monotonicMs())) {
            LOG.warn(
                    "event=mqtt_client_rejected client=\"{}\" code={} reason=\"{}\"",
                    Rejection.printable(client),
                    cause.reason,
                    cause.summary());
        }
    }

    /** Completes once all connections have released their sessions. */
    CompletableFuture<?> closeConnections(Rejection cause) {
        return Futures.all(workers.values().stream()
                .map(worker -> Worker.done()
                        .thenComposeAsync(
                                any -> Futures.all(List.copyOf(worker.connections).stream()
                                        .map(connection -> connection.closeAndAwait(cause))
                                        .toList()),
                                worker::post))
                .toList());
    }

    /** Closes the port and its connections, and waits briefly for their sessions. Call it while the node can still append. */
    public void drain() {
        if (acceptor != null && acceptor.isOpen()) {
            acceptor.close().awaitUninterruptibly(CLOSE_MS);
            CompletableFuture<?> closed = closeConnections(Reason.SHUTTING_DOWN.because("the broker is shutting down"));
            var unused = first.runtime.completeOnTimeout(closed, null, CLOSE_MS).join();
        }
    }

    @Override
    public void close() {
        acceptLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(CLOSE_MS);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(CLOSE_MS);
    }
}
