package io.braid.client.consumer;

import io.braid.client.ClientConfig;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Builds a {@link ShareConsumer}. The start position, isolation level, order and retries are settings of the group, not
 * of its members. Not thread-safe.
 */
public final class ShareConsumerBuilder<K, V> {
    private static final int MAX_RECORDS = 10_000;

    private final ClientConfig.Builder client;
    private final Deserializer<K> keyDeserializer;
    private final Deserializer<V> valueDeserializer;
    private String group = "";
    private int concurrency = 1;
    private int maxPrefetchRecords = 500;
    private Duration maxProcessingTime = Duration.ofHours(1);

    ShareConsumerBuilder(String bootstrap, Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
        this.client =
                ClientConfig.builder(bootstrap).clientId("braid-share-consumer").autoCreateTopics(false);
        this.keyDeserializer = Objects.requireNonNull(keyDeserializer, "keyDeserializer");
        this.valueDeserializer = Objects.requireNonNull(valueDeserializer, "valueDeserializer");
    }

    /** Configures the connection to the cluster: client id, timeouts, TLS, authentication and event loop. */
    public ShareConsumerBuilder<K, V> client(Consumer<ClientConfig.Builder> settings) {
        settings.accept(client);
        return this;
    }

    /** Sets the share group. Required. */
    public ShareConsumerBuilder<K, V> group(String id) {
        group = Objects.requireNonNull(id, "group");
        return this;
    }

    /** Sets the number of handler threads, from 1 (the default) to 10,000. */
    public ShareConsumerBuilder<K, V> concurrency(int threads) {
        concurrency = threads;
        return this;
    }

    /**
     * Limits the records that are fetched before a thread is free, from 0 to 10,000; the default is 500. Within this
     * limit, the consumer fetches about 50 ms of work in advance.
     */
    public ShareConsumerBuilder<K, V> maxPrefetchRecords(int count) {
        maxPrefetchRecords = count;
        return this;
    }

    /**
     * Sets how long the lock of a running handler is renewed; the default is one hour. The record is then released and
     * the handler's outcome is ignored, but its thread is not interrupted.
     */
    public ShareConsumerBuilder<K, V> maxProcessingTime(Duration limit) {
        maxProcessingTime = Objects.requireNonNull(limit, "maxProcessingTime");
        return this;
    }

    /**
     * Creates the consumer, which connects in the background. This method does not block.
     *
     * @throws IllegalArgumentException if the group is missing or a setting is out of range
     */
    public ShareConsumer<K, V> build() {
        if (group.isBlank()) {
            throw new IllegalArgumentException(
                    "the share consumer has no group; set one with ShareConsumerBuilder.group");
        }
        checkRange("concurrency", concurrency, 1);
        checkRange("maxPrefetchRecords", maxPrefetchRecords, 0);
        long maxProcessingNs = TimeUnit.NANOSECONDS.convert(maxProcessingTime);
        if (maxProcessingNs <= 0) {
            throw new IllegalArgumentException("maxProcessingTime must be positive, but is " + maxProcessingTime);
        }
        RecordLocks locks = new RecordLocks(concurrency, maxPrefetchRecords, maxProcessingNs, System::nanoTime);
        return new ShareConsumer<>(client.build(), group, concurrency, locks, keyDeserializer, valueDeserializer);
    }

    private static void checkRange(String name, int value, int min) {
        if (value < min || value > MAX_RECORDS) {
            throw new IllegalArgumentException(
                    name + " must be from " + min + " to " + MAX_RECORDS + ", but is " + value);
        }
    }
}
