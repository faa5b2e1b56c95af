package io.braid.broker.share;

import io.braid.image.TopicImage;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Writes to dead-letter topics, whose leaders may be on other brokers. Thread-safe; nothing blocks, and every future completes within seconds. */
public interface DeadLetterTopics {
    /**
     * Returns the topic, after creating it if the broker is configured to. Fails with an {@code ApiException} whose
     * message names the problem and the fix if the topic may not receive the group's dead letters now.
     */
    CompletableFuture<TopicImage> resolve(String group, String name);

    CompletableFuture<Long> newProducerId();

    /**
     * Makes one attempt to produce an idempotent batch with {@code acks=all}. Fails with an {@code ApiException} if the
     * owner of the group's dead letters lacks a permission.
     *
     * @param batch a heap buffer, which the callee may change
     * @param copied the topic whose keys, values and headers the batch contains, if any
     * @param version the version of the metadata with which the batch was built
     * @return the error of the partition
     */
    CompletableFuture<Errors> append(
            TopicImage topic, int partition, ByteBuffer batch, String group, Optional<TopicImage> copied, long version);
}
