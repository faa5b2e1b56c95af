package io.braid.broker.replication;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiMessage;

/** Asks other brokers on their {@code inter.broker.listener}. Thread-safe; nothing blocks. */
@FunctionalInterface
public interface PeerCalls {
    /**
     * Sends a request.
     *
     * @param apiKey of {@link io.braid.broker.peer.ReplicationApis}
     * @return completes on any thread; with an exception when the broker is not known, cannot be reached or does not answer in time, and then it may have
     *     taken the request all the same
     */
    CompletableFuture<ApiMessage> ask(int brokerId, short apiKey, ApiMessage request, Duration timeout);
}
