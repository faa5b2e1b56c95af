package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.ClientSoftware;
import io.braid.client.network.Failures;
import io.braid.protocol.watch.WatchApi;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Whether the cluster heeds {@link io.braid.protocol.AppendCondition}. A broker that does not know it would append in any case, so none is sent before a
 * broker has said that all of them do; that holds from then on, as the cluster's level never goes back. Thread-safe.
 */
final class Conditions {
    private static final String FEATURE = "metadata.version";
    private static final int FIRST_LEVEL = 8;
    private static final short API_VERSIONS_VERSION = 3;

    private final ClusterClient cluster;
    private volatile boolean heeded;

    Conditions(ClusterClient cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns once it is known that the cluster heeds conditions.
     *
     * @param maxWaitNs how long that may take; not waited on the event loop
     * @throws UnsupportedVersionException when it does not; it is asked again the next time
     * @throws TimeoutException when no broker says it in time
     */
    void check(long maxWaitNs) throws InterruptedException {
        if (heeded) {
            return;
        }
        boolean mayWait = !cluster.eventLoop().inEventLoop();
        CompletableFuture<Boolean> answer = cluster.ask(
                "whether conditions are heeded",
                link -> ask(link, cluster.config().requestTimeout()));
        try {
            heeded = answer.get(mayWait ? maxWaitNs : 0, TimeUnit.NANOSECONDS);
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException(
                    "not known after " + maxWaitNs / 1_000_000 + " ms whether the cluster heeds conditions", e);
        } catch (ExecutionException e) {
            Throwable cause = Failures.cause(e.getCause());
            throw cause instanceof RuntimeException known ? known : new ApiException(cause);
        }
        if (!heeded) {
            throw new UnsupportedVersionException("appending on a condition takes a Braid cluster whose " + FEATURE
                    + " is at least " + FIRST_LEVEL + " (braid features upgrade): others would append in any case");
        }
    }

    /** What a connection knows of features is as old as the connection: they are asked for anew. */
    private static CompletableFuture<Boolean> ask(BrokerLink link, Duration timeout) {
        return link.send(ApiKeys.API_VERSIONS.id, API_VERSIONS_VERSION, ClientSoftware.apiVersionsRequest(), timeout)
                .thenApply(answer -> areHeeded((ApiVersionsResponseData) answer));
    }

    /** Kafka has a feature of this name too, with other levels. */
    static boolean areHeeded(ApiVersionsResponseData answer) {
        Errors.forCode(answer.errorCode()).maybeThrow();
        boolean braid = answer.apiKeys().stream()
                .anyMatch(api -> api.apiKey() == WatchApi.KEY || api.apiKey() == WatchApi.DIRECT_KEY);
        return braid
                && answer.finalizedFeatures().stream()
                        .anyMatch(
                                feature -> feature.name().equals(FEATURE) && feature.maxVersionLevel() >= FIRST_LEVEL);
    }
}
