package io.braid.broker.handler;

import io.braid.broker.access.Caller;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;

/** Gives transactional ids to producers. Thread-safe; nothing blocks. */
@FunctionalInterface
public interface TransactionalProducers {
    /**
     * Answers a request with a transactional id that the caller may use.
     *
     * @return completes on any thread, with the exception of a Kafka error when it failed
     */
    CompletableFuture<InitProducerIdResponseData> init(Caller caller, InitProducerIdRequestData request);
}
