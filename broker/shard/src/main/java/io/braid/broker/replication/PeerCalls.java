package io.braid.broker.replication;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/** Sends requests to other brokers on their {@code inter.broker.listener}. Thread-safe and non-blocking. */
@FunctionalInterface
public interface PeerCalls {
    /**
     * Sends a request.
     *
     * @param apiKey a key from {@link io.braid.broker.peer.ReplicationApis}
     * @return a future that completes on any thread; it fails if the broker is unknown, unreachable or too slow, in
     *     which case the broker may still have processed the request
     */
    CompletableFuture<ApiMessage> send(int brokerId, short apiKey, ApiMessage request, Duration timeout);
}
