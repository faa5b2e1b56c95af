package io.braid.client;

import io.braid.client.network.BrokerLink;
import io.braid.client.routing.BrokerNode;
import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.WatchApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a client can bypass its gateway and connect to the brokers directly. The gateway lists the brokers'
 * addresses. Each broker must respond at its address with the same cluster id, because the address may refer to another
 * machine on the client's network. The client uses the gateway in the meantime. The check runs once. Owned by the event
 * loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class DirectConnectionProbe implements BrokerLink.Listener {
    private static final Logger log = LoggerFactory.getLogger(DirectConnectionProbe.class);

    private final MetadataFollower.LinkFactory links;
    private final Duration timeout;
    private final Consumer<List<BrokerNode>> reached;
    private final List<BrokerLink> tried = new ArrayList<>();
    private final Set<BrokerNode> good = new HashSet<>();
    private String clusterId = "";
    private boolean started;
    private boolean over;

    /** @param reached receives the brokers if all of them are reachable */
    DirectConnectionProbe(MetadataFollower.LinkFactory links, Duration timeout, Consumer<List<BrokerNode>> reached) {
        this.links = links;
        this.timeout = timeout;
        this.reached = reached;
    }

    /** Queries the gateway on the first call. Has no effect if the link does not lead to a gateway. */
    void begin(BrokerLink gateway) {
        if (started
                || over
                || gateway.versions().speaks(WatchApi.KEY)
                || !gateway.versions().speaks(WatchApi.DIRECT_KEY)) {
            return;
        }
        started = true;
        query(gateway, WatchApi.DIRECT_KEY).whenComplete((response, failure) -> {
            started = failure == null; // after a failure, the next connection tries again
            if (failure == null && !over) {
                connect(response);
            }
        });
    }

    private CompletableFuture<MetadataWatchResponse> query(BrokerLink link, short key) {
        MetadataWatchRequest all = new MetadataWatchRequest(MetadataWatchRequest.FROM_NOTHING, 0, List.of(), List.of());
        return link.send(key, WatchApi.VERSION, all, timeout).thenApply(MetadataWatchResponse.class::cast);
    }

    private void connect(MetadataWatchResponse listing) {
        clusterId = listing.clusterId();
        listing.brokers()
                .forEach(at -> tried.add(links.make(new BrokerNode(at.id(), at.host(), at.port(), at.rack()), this)));
        List.copyOf(tried).forEach(link -> link.ensure(System.nanoTime()));
    }

    @Override
    public void onReady(BrokerLink link) {
        if (!link.versions().speaks(WatchApi.KEY)) {
            end(link, "the address belongs to another kind of broker");
            return;
        }
        query(link, WatchApi.KEY).whenComplete((response, failure) -> {
            if (over) {
                return;
            }
            if (failure != null || !response.clusterId().equals(clusterId)) {
                end(link, failure == null ? "the address belongs to another cluster" : failure.toString());
                return;
            }
            good.add(link.node());
            if (good.size() == tried.size()) {
                List<BrokerNode> all = List.copyOf(good);
                close();
                reached.accept(all);
            }
        });
    }

    @Override
    public void onDown(BrokerLink link, Throwable cause) {
        if (!over) {
            end(link, cause.toString());
        }
    }

    private void end(BrokerLink at, String reason) {
        log.debug("continuing to use the gateway broker={} reason={}", at.node().address(), reason);
        close();
    }

    void close() {
        over = true;
        tried.forEach(BrokerLink::close);
    }
}
