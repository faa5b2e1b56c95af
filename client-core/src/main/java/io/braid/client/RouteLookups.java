package io.braid.client;

import io.braid.client.network.Alarm;
import io.braid.client.network.BrokerLink;
import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingNews;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.WatchApi;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Fetches the routes of topics without tracking them. Lookups use a dedicated connection, because a request on the
 * metadata connection would end the watch, which must then name all its topics again. One request is in flight at a
 * time, and the lookups that arrive meanwhile share the next one. Each request also serves the {@link PrefixWatch},
 * for which an idle connection polls. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class RouteLookups implements BrokerLink.Listener {
    private static final int MAX_TOPICS_PER_REQUEST = 5_000;

    private final ClusterClient cluster;
    private final RoutingState state;
    private final Random random;
    private final Alarm alarm;
    private final Map<String, CompletableFuture<Optional<PlacedTopic>>> waiting = new LinkedHashMap<>();
    private Optional<BrokerLink> link = Optional.empty();
    private long pollAtNs = System.nanoTime();
    private boolean inFlight;
    private boolean down;
    private boolean closed;

    /** The newest metadata version of any response, so that no route replaces a newer one. */
    private long version;

    RouteLookups(ClusterClient cluster, RoutingState state, Random random) {
        this.cluster = cluster;
        this.state = state;
        this.random = random;
        this.alarm = new Alarm(cluster.eventLoop(), this::send);
    }

    CompletableFuture<Optional<PlacedTopic>> lookUp(String topic) {
        boolean unsupported = !cluster.config().watch()
                || (!cluster.watching() && !state.table().brokers().isEmpty());
        if (unsupported || !WatchDuty.accepts(topic)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        state.prefixWatch().cover(topic, minVersion());
        alarm.now();
        return waiting.computeIfAbsent(topic, name -> new CompletableFuture<>());
    }

    void watch(String prefix, long afterVersion) {
        state.prefixWatch().cover(prefix, afterVersion);
        alarm.now();
    }

    private long minVersion() {
        return Math.max(version, state.table().version());
    }

    private void send() {
        if (inFlight || (waiting.isEmpty() && !isPollDue())) {
            return;
        }
        List<String> names =
                waiting.keySet().stream().limit(MAX_TOPICS_PER_REQUEST).toList();
        List<CompletableFuture<Optional<PlacedTopic>>> results =
                names.stream().map(waiting::remove).toList();
        inFlight = true;
        cluster.ask(this::readyLink, "the routes of topics", to -> request(to, names))
                .whenComplete((found, failure) -> {
                    inFlight = false;
                    pollAtNs =
                            System.nanoTime() + state.prefixWatch().interval().toNanos();
                    for (int i = 0; i < names.size(); i++) {
                        results.get(i).complete(Optional.ofNullable(failure == null ? found.get(names.get(i)) : null));
                    }
                    send();
                });
    }

    /** Also sets the alarm for a poll that is not due yet. */
    private boolean isPollDue() {
        if (closed || !cluster.watching() || !state.prefixWatch().isNeeded()) {
            return false;
        }
        if (pollAtNs - System.nanoTime() > 0) {
            alarm.at(pollAtNs);
            return false;
        }
        return true;
    }

    private CompletableFuture<Map<String, PlacedTopic>> request(BrokerLink to, List<String> names) {
        if (!WatchDuty.offered(to)) {
            disconnect();
            return CompletableFuture.completedFuture(Map.of());
        }
        long minVersion = minVersion();
        MetadataWatchRequest request = state.prefixWatch().request(names);
        return to.request(WatchApi.VERSION, request, MetadataWatchResponse.class)
                .thenApply(response -> accept(request, response, minVersion));
    }

    private Map<String, PlacedTopic> accept(
            MetadataWatchRequest request, MetadataWatchResponse response, long minVersion) {
        response.error().maybeThrow();
        if (response.version() < minVersion) {
            disconnect();
            throw Errors.LEADER_NOT_AVAILABLE.exception("the broker's metadata is older than the client's");
        }
        version = response.version();
        state.prefixWatch().onResponse(request, response);
        RoutingTable.Delta delta = RoutingNews.delta(response);
        // A response that the watch has overtaken may lack the leader of a shard that has since got one.
        state.publish(RoutingNews.withShards(
                state.table(),
                delta.shards().stream()
                        .filter(shard -> shard.leader() != ShardTable.NONE)
                        .toList()));
        Map<String, PlacedTopic> found = new HashMap<>();
        delta.topics().forEach(topic -> found.put(topic.name(), topic));
        return found;
    }

    private Optional<BrokerLink> readyLink(long nowNs) {
        if (down && link.orElseThrow().retryInNs(nowNs) == 0) {
            disconnect();
        }
        if (link.isEmpty() && !closed && !state.table().brokers().isEmpty()) {
            List<BrokerNode> brokers = List.copyOf(state.table().brokers().values());
            link = Optional.of(cluster.ownLink(brokers.get(random.nextInt(brokers.size())), this));
            link.get().ensure(nowNs);
        }
        return link.filter(BrokerLink::ready);
    }

    /** Closes the connection if its broker is no longer alive, so that no lookup waits for a timeout. */
    void onRouting(RoutingTable table) {
        alarm.now(); // the table may have received the first topics that need polls

        if (link.isPresent() && !table.brokers().containsValue(link.get().node())) {
            disconnect();
        }
    }

    @Override
    public void onReady(BrokerLink ready) {}

    @Override
    public void onDown(BrokerLink lost, Throwable cause) {
        down = link.isPresent();
    }

    private void disconnect() {
        link.ifPresent(BrokerLink::close);
        link = Optional.empty();
        down = false;
    }

    void close() {
        closed = true;
        alarm.cancel();
        disconnect();
    }
}
