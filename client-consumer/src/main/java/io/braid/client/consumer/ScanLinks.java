package io.braid.client.consumer;

import io.braid.client.ClusterClient;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.Failures;
import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.ShardLeaders;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.scan.ScanApis;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Dedicated connections for the requests of scans. A broker responds in order, so a waiting fetch on a shared connection
 * would delay them. Owned by the event loop.
 */
final class ScanLinks implements BrokerLink.Listener {
    private final ClusterClient cluster;
    private final Map<Integer, BrokerLink> links = new HashMap<>();
    private final Map<BrokerLink, CompletableFuture<BrokerLink>> connecting = new HashMap<>();

    ScanLinks(ClusterClient cluster) {
        this.cluster = cluster;
    }

    /** Sends a request once, after connecting if necessary. */
    <T> CompletableFuture<T> send(int broker, VendorMessage request, Class<T> responseType) {
        return connect(broker).thenCompose(link -> {
            if (!link.versions().speaks(request.apiKey())) {
                throw new UnsupportedVersionException("broker " + broker + " does not support scans");
            }
            return link.request(ScanApis.VERSION, request, responseType);
        });
    }

    private CompletableFuture<BrokerLink> connect(int broker) {
        long nowNs = System.nanoTime();
        BrokerNode node = ShardLeaders.node(cluster.routing(), broker).orElse(null);
        BrokerLink link = node == null ? null : links.computeIfAbsent(broker, id -> cluster.ownLink(node, this));
        if (link == null || link.retryInNs(nowNs) > 0) {
            return CompletableFuture.failedFuture(new DisconnectException("broker " + broker + " is unreachable"));
        }
        if (link.ready()) {
            return CompletableFuture.completedFuture(link);
        }
        CompletableFuture<BrokerLink> ready = connecting.computeIfAbsent(link, key -> new CompletableFuture<>());
        link.ensure(nowNs);
        return ready;
    }

    @Override
    public void onReady(BrokerLink link) {
        Optional.ofNullable(connecting.remove(link)).ifPresent(ready -> ready.complete(link));
    }

    @Override
    public void onDown(BrokerLink link, Throwable cause) {
        Throwable reason =
                Failures.cause(cause) instanceof AuthenticationException ? cause : new DisconnectException(cause);
        Optional.ofNullable(connecting.remove(link)).ifPresent(ready -> ready.completeExceptionally(reason));
    }

    /** Closes the connections that the routing table's brokers no longer serve, or all if {@code brokers} is empty. */
    void keepOnly(Map<Integer, BrokerNode> brokers) {
        for (BrokerLink link : List.copyOf(links.values())) {
            BrokerNode now = brokers.isEmpty()
                    ? null
                    : ShardLeaders.node(cluster.routing(), link.node().id()).orElse(null);
            if (now == null || !now.address().equals(link.node().address())) {
                links.remove(link.node().id());
                link.close();
                onDown(link, new IOException("the connection to " + link.node().address() + " was closed"));
            }
        }
    }
}
