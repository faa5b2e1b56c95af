package io.braid.broker.mirror.standby;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.FeedRequest;
import io.braid.broker.feed.FeedResponse;
import io.braid.broker.mirror.source.SourceConnection;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.ReconnectingLink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.InconsistentClusterIdException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to the brokers of a Braid source. There is one per broker also through a gateway, which presents a
 * single node and forwards each request to the broker that it names. Owned by the connector's event loop.
 */
final class FeedBrokers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeedBrokers.class);

    /** The maximum number of connections, so that a broken source cannot exhaust the file descriptors. */
    static final int MAX_BROKERS = 1_000;

    private static final ApiCatalog CATALOG =
            FeedApis.addTo(SourceConnector.catalog().kafka(ApiKeys.METADATA)).build();

    private final SourceConnector connector;
    private final String clusterId;
    private final Map<Integer, ReconnectingLink> links = new HashMap<>();
    private NavigableMap<Integer, InetSocketAddress> nodes = new TreeMap<>();
    private CompletableFuture<Boolean> refresh = CompletableFuture.completedFuture(false);
    private boolean hasRegistry;
    private boolean denied;
    private int nextSeed;
    private boolean closed;

    /** @param clusterId the id that the link stores for its source */
    FeedBrokers(SourceConnector connector, String clusterId) {
        this.connector = connector;
        this.clusterId = clusterId;
    }

    /** Returns whether {@link #offers} was denied by a source that has a schema registry. */
    boolean deniesSchemas() {
        return denied && hasRegistry;
    }

    /** Returns the ids of the nodes in the latest metadata response. */
    Set<Integer> nodes() {
        return nodes.keySet();
    }

    /**
     * Reads the addresses from the next bootstrap server or known node, and returns whether it offers the feeds. A
     * caller that retries therefore tries them all in turn.
     */
    private CompletableFuture<Boolean> refresh() {
        if (refresh.isDone()) {
            List<InetSocketAddress> seeds = new ArrayList<>(connector.settings().bootstrap());
            seeds.addAll(nodes.values());
            refresh = connect(seeds.get(Math.floorMod(nextSeed++, seeds.size())))
                    .thenApply(connection -> {
                        connection.close();
                        hasRegistry = connection.supports(FeedApis.SCHEMAS);
                        return connection.supports(FeedApis.PARTITION_CHANGES);
                    });
        }
        return refresh;
    }

    /**
     * Returns whether the source offers the feeds and lets this link use them. Fails if all bootstrap servers do.
     *
     * @param probe creates a request for a broker, which needs the permissions in question
     */
    CompletableFuture<Boolean> offers(IntFunction<FeedRequest> probe) {
        CompletableFuture<Boolean> offered = refresh();
        for (int i = 1; i < connector.settings().bootstrap().size(); i++) {
            offered = offered.exceptionallyComposeAsync(failure -> refresh(), connector.loop());
        }
        return offered.thenCompose(yes -> yes ? isPermitted(probe) : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Boolean> isPermitted(IntFunction<FeedRequest> probe) {
        return sendToAny(probe, FeedResponse.class).thenApply(response -> {
            denied = response.error().exception() instanceof AuthorizationException;
            if (denied) {
                LOG.warn(
                        "event=mirror_feed_denied source={} error={} action=\"the link polls every topic instead, and copies no schemas; at the"
                                + " source, grant it DESCRIBE on the cluster, and DESCRIBE and DESCRIBE_CONFIGS on its"
                                + " entire prefixes\"",
                        connector.settings().bootstrap().get(0),
                        response.error());
            }
            return !denied && response.error() != Errors.UNSUPPORTED_VERSION;
        });
    }

    /** Sends a request to a source whose nodes are still unknown. */
    CompletableFuture<FeedResponse> announce(IntFunction<? extends FeedRequest> request) {
        return refresh().thenCompose(offered -> sendToAny(request::apply, FeedResponse.class));
    }

    /** Sends a request to the known nodes in turn, until one responds. */
    private <R extends FeedResponse> CompletableFuture<R> sendToAny(IntFunction<FeedRequest> request, Class<R> type) {
        CompletableFuture<R> response = CompletableFuture.failedFuture(new IOException("the source lists no broker"));
        for (int node : nodes()) {
            response = response.exceptionallyCompose(failure -> send(request.apply(node), type));
        }
        return response;
    }

    /** Sends a request to its broker. The future completes on the event loop. */
    <R extends FeedResponse> CompletableFuture<R> send(FeedRequest request, Class<R> type) {
        return send(request).thenApply(type::cast).whenCompleteAsync((response, failure) -> {}, connector.loop());
    }

    private CompletableFuture<ApiMessage> send(FeedRequest request) {
        int broker = request.broker();
        ReconnectingLink link = links.get(broker);
        if (link == null && links.size() >= MAX_BROKERS) {
            links.values().removeIf(each -> !each.hasConnection());
        }
        if (closed || (link == null && links.size() >= MAX_BROKERS)) {
            return CompletableFuture.failedFuture(new IOException(
                    closed ? "the feed is closed" : "the source has more than " + MAX_BROKERS + " brokers"));
        }
        if (link == null) {
            link = new ReconnectingLink(() -> connect(broker), ReconnectingLink.Retirement.WHEN_IDLE);
            links.put(broker, link);
        } else if (!link.hasConnection()) {
            var unused = refresh(); // for the next attempt, in case the address has changed
        }
        Duration timeout = Duration.ofMillis(connector.settings().requestTimeoutMs());
        return link.send(request.apiKey(), FeedApis.VERSION, request, timeout);
    }

    private CompletableFuture<SourceConnection> connect(int broker) {
        InetSocketAddress address = nodes.size() == 1 ? nodes.firstEntry().getValue() : nodes.get(broker);
        if (address != null) {
            return connect(address);
        }
        var unused = refresh();
        return CompletableFuture.failedFuture(new IOException("the source does not advertise its broker " + broker));
    }

    /** Connects, and checks the cluster id, because another cluster would report that nothing has changed. */
    private CompletableFuture<SourceConnection> connect(InetSocketAddress address) {
        MetadataRequestData noTopics = new MetadataRequestData().setTopics(List.of());
        return connector
                .connect(address.getHostString(), address.getPort(), CATALOG)
                .thenCompose(connection -> connection
                        .send(noTopics)
                        .thenAcceptAsync(response -> onMetadata((MetadataResponseData) response), connector.loop())
                        .whenComplete((done, failure) -> {
                            if (failure != null) {
                                connection.close();
                            }
                        })
                        .thenApply(done -> connection));
    }

    private void onMetadata(MetadataResponseData response) {
        if (closed) {
            throw new DisconnectException("the feed is closed");
        }
        if (!clusterId.equals(response.clusterId())) {
            throw new InconsistentClusterIdException("an address of the source now leads to the cluster "
                    + response.clusterId() + " instead of " + clusterId + "; restore the address or alter the link");
        }
        NavigableMap<Integer, InetSocketAddress> listed = new TreeMap<>();
        response.brokers().stream()
                .limit(MAX_BROKERS)
                .forEach(node ->
                        listed.put(node.nodeId(), InetSocketAddress.createUnresolved(node.host(), node.port())));
        nodes = listed.isEmpty() ? nodes : listed;
    }

    /** Closes the connection to a broker, so that the next request looks its address up again. */
    void disconnect(int broker) {
        Optional.ofNullable(links.get(broker)).ifPresent(ReconnectingLink::disconnect);
    }

    @Override
    public void close() {
        closed = true;
        links.values().forEach(ReconnectingLink::close);
    }
}
