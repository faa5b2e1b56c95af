package io.braid.client.producer;

import io.braid.client.ClientConfig;
import java.time.Duration;
import java.util.Objects;

/**
 * The settings of a producer. Immutable.
 *
 * @param client the connection settings
 * @param acks the replicas that must acknowledge a record
 * @param batchBytes the maximum size of a batch, unless it holds a single record; at least 1 KB
 * @param maxRequestBytes the maximum total size of the batches in one request; a larger record is rejected
 * @param bufferBytes the memory for unacknowledged records, including their heap overhead but excluding compressed
 *     copies of in-flight batches
 * @param linger how long a batch may wait for more records
 * @param adaptiveLinger if true, a batch waits only while another request to the same broker is in flight, so an
 *     isolated record is sent immediately; if false, every batch that is not full waits for {@code linger}
 * @param compression the compression codec for batches
 * @param maxBlock how long a send may block waiting for buffer memory or topic metadata; zero fails instead of
 *     blocking
 * @param deliveryTimeout the maximum time from a send to its success or failure; at least the request timeout plus
 *     {@code linger}
 * @param maxRequestsInFlight the maximum number of in-flight requests per broker, from 1 to 5, because brokers
 *     detect duplicates only among the last five batches
 * @param idempotent whether brokers discard duplicate batches; requires {@link Acks#ALL}. Without idempotence, a
 *     retry can duplicate records, and can reorder the batches of a partition unless {@code maxRequestsInFlight} is 1.
 * @param retries the maximum number of times a batch is resent after a retriable error or a lost connection, within
 *     {@code deliveryTimeout}
 */
public record ProducerConfig(
        ClientConfig client,
        Acks acks,
        int batchBytes,
        int maxRequestBytes,
        long bufferBytes,
        Duration linger,
        boolean adaptiveLinger,
        CompressionCodec compression,
        Duration maxBlock,
        Duration deliveryTimeout,
        int maxRequestsInFlight,
        boolean idempotent,
        int retries) {
    private static final int MIN_BATCH_BYTES = 1 << 10;
    private static final int MAX_BATCH_BYTES = 512 << 20;
    private static final long MIN_BUFFER_BYTES = 256 << 10;

    public ProducerConfig {
        Objects.requireNonNull(client, "client");
        Objects.requireNonNull(acks, "acks");
        Objects.requireNonNull(compression, "compression");
        range("batchBytes", batchBytes, MIN_BATCH_BYTES, MAX_BATCH_BYTES);
        range("maxRequestBytes", maxRequestBytes, batchBytes, MAX_BATCH_BYTES);
        range("bufferBytes", bufferBytes, Math.max(MIN_BUFFER_BYTES, 2L * batchBytes), 1L << 40);
        range("linger", linger.toMillis(), 0, 60_000);
        range("maxBlock", maxBlock.toMillis(), 0, Integer.MAX_VALUE);
        range("maxRequestsInFlight", maxRequestsInFlight, 1, PartitionState.MAX_IN_FLIGHT);
        range("retries", retries, 0, Integer.MAX_VALUE);
        if (idempotent && acks != Acks.ALL) {
            throw new IllegalArgumentException("idempotence requires acks ALL, not " + acks);
        }
        Duration least = client.requestTimeout().plus(linger);
        if (deliveryTimeout.compareTo(least) < 0) {
            throw new IllegalArgumentException(
                    "deliveryTimeout must be at least requestTimeout + linger = " + least + ": " + deliveryTimeout);
        }
    }

    /** Creates settings that retry until {@code deliveryTimeout} and are idempotent with {@link Acks#ALL}. */
    public ProducerConfig(
            ClientConfig client,
            Acks acks,
            int batchBytes,
            int maxRequestBytes,
            long bufferBytes,
            Duration linger,
            boolean adaptiveLinger,
            CompressionCodec compression,
            Duration maxBlock,
            Duration deliveryTimeout,
            int maxRequestsInFlight) {
        this(
                client,
                acks,
                batchBytes,
                maxRequestBytes,
                bufferBytes,
                linger,
                adaptiveLinger,
                compression,
                maxBlock,
                deliveryTimeout,
                maxRequestsInFlight,
                acks == Acks.ALL,
                Integer.MAX_VALUE);
    }

    /**
     * Creates settings that enable idempotence, wait for all in-sync replicas, and retry until {@code deliveryTimeout}.
     */
    public ProducerConfig(
            ClientConfig client,
            int batchBytes,
            int maxRequestBytes,
            long bufferBytes,
            Duration linger,
            boolean adaptiveLinger,
            CompressionCodec compression,
            Duration maxBlock,
            Duration deliveryTimeout,
            int maxRequestsInFlight) {
        this(
                client,
                Acks.ALL,
                batchBytes,
                maxRequestBytes,
                bufferBytes,
                linger,
                adaptiveLinger,
                compression,
                maxBlock,
                deliveryTimeout,
                maxRequestsInFlight);
    }

    private static void range(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " must be " + min + " to " + max + ": " + value);
        }
    }
}
