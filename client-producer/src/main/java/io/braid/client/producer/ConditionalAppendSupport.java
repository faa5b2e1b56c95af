package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.ClientSoftware;
import io.braid.client.network.Futures;
import io.braid.protocol.BraidIdentity;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks whether the cluster supports conditions on appends. A broker without support would append
 * unconditionally, so the producer sends no condition until a broker has confirmed that all brokers support it. A
 * positive result is cached, because the cluster's feature level never decreases. Thread-safe.
 */
final class ConditionalAppendSupport {
    private static final short API_VERSIONS_VERSION = 3;

    private final ClusterClient cluster;
    private final short level;
    private volatile boolean supported;

    ConditionalAppendSupport(ClusterClient cluster, short level) {
        this.cluster = cluster;
        this.level = level;
    }

    /**
     * Blocks until the cluster is known to support conditional appends.
     *
     * @param maxWaitNs the maximum time to block; ignored on the event loop, which never blocks
     * @throws UnsupportedVersionException if the cluster does not support them; the next call checks again
     * @throws TimeoutException if no broker responds in time
     */
    void check(long maxWaitNs) throws InterruptedException {
        if (supported) {
            return;
        }
        boolean mayWait = !cluster.eventLoop().inEventLoop();
        supported = Futures.await(
                cluster.ask("support for conditional appends", this::query),
                mayWait ? maxWaitNs : 0,
                () -> "support for conditional appends is not known after " + maxWaitNs / 1_000_000 + " ms");
        if (!supported) {
            throw new UnsupportedVersionException(
                    "conditional appends require a Braid cluster whose metadata.version is at least "
                            + level
                            + ", because older brokers ignore the condition; run braid features upgrade");
        }
    }

    /** Requests the feature levels again, because a connection caches those from the time it was opened. */
    private CompletableFuture<Boolean> query(BrokerLink link) {
        return link.request(API_VERSIONS_VERSION, ClientSoftware.apiVersionsRequest(), ApiVersionsResponseData.class)
                .thenApply(response -> isSupported(response, level));
    }

    /**
     * Returns whether the response shows a Braid cluster at the required feature level. The level alone is not enough,
     * because Kafka has a feature with the same name but different levels.
     */
    static boolean isSupported(ApiVersionsResponseData response, short level) {
        Errors.forCode(response.errorCode()).maybeThrow();
        return BraidIdentity.isBraid(response) && BraidIdentity.hasLevel(response, level);
    }
}
