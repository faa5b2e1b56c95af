package io.braid.broker.handler;

import io.braid.broker.access.Caller;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;

/** Assigns transactional ids to producers. Thread-safe and non-blocking. */
@FunctionalInterface
public interface TransactionalProducers {
    /**
     * Handles an authorized request with a transactional id.
     *
     * @return a future that completes on any thread, and fails with the exception of a Kafka error
     */
    CompletableFuture<InitProducerIdResponseData> init(Caller caller, InitProducerIdRequestData request);
}
