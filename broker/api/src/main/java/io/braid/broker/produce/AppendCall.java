package io.braid.broker.produce;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.ResponseMemory;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** One call of {@link Appends}, as its protocol presents it. Used on the caller's event loop, unless a method says otherwise. */
interface AppendCall {
    /**
     * The settings of a call.
     *
     * @param error NONE, or the reason to reject every batch
     * @param transactionalId null without a transaction
     * @param zstd whether the client's protocol version supports zstd
     * @param announced see {@link io.braid.broker.shard.append.TransactionalWriter}
     * @param copiedVersion see {@link DeadLetterRequest}
     */
    record Options(
            Errors error,
            boolean allAcks,
            int timeoutMs,
            String transactionalId,
            boolean zstd,
            boolean announced,
            long copiedVersion) {}

    Caller caller();

    EventExecutor loop();

    long receivedNs();

    int sizeBytes();

    Options options();

    /** Returns new, unrouted topics each time. */
    List<TopicProduce> topics();

    /** Returns the queue in which this call and the caller's later ones wait. */
    ProduceQueue queue();

    /** Returns the account for the details of rejected records. Also called on the validation pool. */
    ResponseMemory memory();

    /** Delivers the results. Any thread. */
    void complete(List<TopicProduce> topics);

    /** Ends the call after an unexpected exception. */
    void fail(Throwable cause);
}
