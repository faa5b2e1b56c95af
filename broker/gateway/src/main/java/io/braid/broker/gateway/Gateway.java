package io.braid.broker.gateway;

import io.braid.broker.admin.ApiVersionsHandler;
import io.braid.broker.descriptor.TopicPrefetch;
import io.braid.broker.fetch.SessionRejections;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.queue.session.ShareFetchHandler;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.network.SharedBudget;
import io.braid.protocol.watch.WatchApi;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Handles the requests of clients that can reach only this broker, and forwards those that other brokers serve.
 * Thread-safe; each client's state is owned by its connection's event loop.
 */
public final class Gateway implements RequestHandler, AutoCloseable {

    /**
     * The limits on requests that are held, which means kept waiting for a new leader.
     *
     * @param holdMs the time that a request may be held before its client gets a retriable error
     * @param maxHeldBytes the maximum total size of held requests
     * @param sessionHeap the heap budget for fetch sessions, shared with this broker's own sessions
     * @param rejections receives the fetch sessions that do not fit that budget
     */
    public record Settings(long holdMs, long maxHeldBytes, SharedBudget sessionHeap, SessionRejections rejections) {}

    // The clients share these parts.
    final int brokerId;
    final MetadataSource metadata;
    final RequestHandler localHandler;
    final TopicPrefetch prefetch;
    final Consumer<ConnectionState> endFetchWait;
    final ShareFetchHandler shares;
    final Settings settings;
    final HeldRequests held;

    private final RequestHandler router;
    private final ConnectOptions options;
    private final Routes routes;
    private final ApiCatalog catalog;
    private final ApiVersionsHandler versions;
    private final Map<EventLoop, PeerLinks> links = new ConcurrentHashMap<>();
    private final AtomicInteger threads = new AtomicInteger();

    /**
     * @param handlers the handlers of the regular listeners
     * @param localHandler receives the requests that this broker serves itself
     * @param endFetchWait completes a client's waiting fetch with the available data; called on its event loop
     * @param shares admits share requests before they are divided among the leaders
     * @param options the options for connections to brokers
     */
    public Gateway(
            int brokerId,
            MetadataSource metadata,
            HandlerTable handlers,
            RequestHandler localHandler,
            TopicPrefetch prefetch,
            Consumer<ConnectionState> endFetchWait,
            ShareFetchHandler shares,
            ConnectOptions options,
            Settings settings) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.localHandler = localHandler;
        this.prefetch = prefetch;
        this.router = prefetch.before(this::route);
        this.endFetchWait = endFetchWait;
        this.shares = shares;
        this.options = options;
        this.settings = settings;
        this.held = new HeldRequests(settings.maxHeldBytes());
        this.routes = new Routes(handlers::failure);
        this.catalog = handlers.catalog();
        // Released clients take a listener that advertises the watch for a direct one.
        ApiCatalog advertised = catalog(catalog, key -> key != WatchApi.KEY);
        this.versions = new ApiVersionsHandler(advertised, brokerId, metadata);
        metadata.onImage((before, after) -> onEachLoop(of -> of.onImage(after)));
    }

    private static ApiCatalog catalog(ApiCatalog all, Predicate<Short> keys) {
        ApiCatalog.Builder offered = ApiCatalog.builder();
        for (Api api : all.apis()) {
            if (keys.test(api.key())) {
                offered.add(api);
            }
        }
        return offered.build();
    }

    /** Returns the APIs that a gateway supports. */
    public ApiCatalog catalog() {
        return catalog;
    }

    @Override
    public void handle(RequestContext request) {
        router.handle(request);
    }

    private void route(RequestContext request) {
        if (request.body() instanceof ApiVersionsRequestData requested) {
            if (requested.nodeId() >= 0) {
                requested.setNodeId(brokerId); // accept whichever node id the client expects
            }
            versions.handle(request);
        } else if (ScanRouting.serves(request.apiKey())) {
            forward(request, ScanRouting.broker(map(), request.body()));
        } else if (request.body() instanceof ReadKeysRequest read && Routes.target(map(), read) == brokerId) {
            localHandler.handle(request); // needs no order, and so no state for the client
        } else if (request.apiKey() == ApiKeys.FETCH.id) {
            client(request.connection()).fetch(request);
        } else if (GatewayShares.serves(request.apiKey())) {
            client(request.connection()).share(request);
        } else {
            routes.of(request.apiKey(), request.apiVersion())
                    .ifPresentOrElse(
                            routing -> client(request.connection()).forward(request, routing),
                            () -> localHandler.handle(request));
        }
    }

    /**
     * Forwards a request unchanged to one broker, regardless of leadership. Must be called on the client's event loop.
     */
    public void forward(RequestContext request, int broker) {
        client(request.connection()).sendTo(broker, request, request.body(), () -> true, served -> {
            served.mute(request);
            served.response()
                    .ifPresentOrElse(
                            request::reply,
                            () -> request.close(
                                    served.reason().isEmpty()
                                            ? "broker " + broker + " did not respond"
                                            : served.reason()));
        });
    }

    /** Makes a forwarded fetch respond with the available data. Must be called on the client's event loop. */
    public void endFetchWait(ConnectionState connection, int broker) {
        client(connection).endFetchWait(broker);
    }

    private GatewayClient client(ConnectionState connection) {
        return connection.get(GatewayClient.class).orElseGet(() -> {
            EventLoop loop = (EventLoop) connection.eventLoop();
            GatewayClient created = new GatewayClient(
                    this,
                    connection,
                    links.computeIfAbsent(
                            loop,
                            of -> new PeerLinks(brokerId, threads.incrementAndGet(), of, options, metadata::image)));
            connection.put(created);
            return created;
        });
    }

    /** Returns the map for this broker's latest image. */
    ClusterMap map() {
        return new ClusterMap(metadata.image(), brokerId);
    }

    /** Returns the number of requests that wait for a new leader. Callable from any thread. */
    public int heldRequests() {
        return held.count();
    }

    /** Returns the total size of the held requests. Callable from any thread. */
    public long heldBytes() {
        return held.bytes();
    }

    /** Closes the connections to other brokers. */
    @Override
    public void close() {
        onEachLoop(PeerLinks::close);
    }

    private void onEachLoop(Consumer<PeerLinks> task) {
        links.forEach((loop, of) -> {
            try {
                loop.execute(() -> task.accept(of));
            } catch (RejectedExecutionException e) { // The loop's listener has stopped, and closed its connections.
                links.remove(loop);
            }
        });
    }
}
