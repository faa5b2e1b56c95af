package io.braid.broker.share;

import io.braid.image.TopicImage;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Writes to dead-letter topics, whose leaders may be on other brokers. Thread-safe; nothing blocks, and every future completes within seconds. */
public interface DeadLetterTopics {
    /**
     * Returns the topic, after creating it if the broker is configured to. Fails with an {@code ApiException} whose
     * message names the problem and the fix if the topic may not receive dead letters.
     */
    CompletableFuture<TopicImage> resolve(String name);

    CompletableFuture<Long> newProducerId();

    /**
     * Makes one attempt to produce an idempotent batch with {@code acks=all}, without ACLs or quotas.
     *
     * @param batch a heap buffer, which the callee may change
     * @return the error of the partition
     */
    CompletableFuture<Errors> append(TopicImage topic, int partition, ByteBuffer batch);
}
