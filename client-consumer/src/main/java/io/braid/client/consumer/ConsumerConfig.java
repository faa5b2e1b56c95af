package io.braid.client.consumer;

import io.braid.client.ClientConfig;
import java.time.Duration;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;

/**
 * The settings of a consumer. Immutable.
 *
 * @param client the connection settings
 * @param fetchMinBytes the amount of data that a broker waits for before it responds, for up to
 *     {@code fetchMaxWait}
 * @param fetchMaxWait how long a broker may wait for data; must be less than the request timeout
 * @param fetchMaxBytes the maximum size of a fetch response, unless its first batch is larger; at least 1 KB
 * @param partitionMaxBytes the maximum size of one partition's data in a response, unless the first batch is
 *     larger; at least 1 KB
 * @param prefetchBytes the memory for fetched but unread records and for in-flight responses. Only a first batch
 *     larger than {@code fetchMaxBytes} can exceed it. Must be at least 64 KB and at least twice {@code fetchMaxBytes}.
 * @param maxPollRecords the maximum number of records that one poll returns
 * @param isolation whether records of open and aborted transactions are returned
 * @param reset where to start in a partition that has no valid position
 * @param checkCrc whether the checksums of batches are verified
 * @param rack the consumer's rack, which lets brokers direct it to a nearby replica (KIP-392); the empty string for
 *     none
 * @param autoCommit whether positions are committed periodically, on rebalance and on close; requires a group
 * @param autoCommitInterval the time between automatic commits
 * @param apiTimeout the default timeout of methods that block on a broker
 */
public record ConsumerConfig(
        ClientConfig client,
        int fetchMinBytes,
        Duration fetchMaxWait,
        int fetchMaxBytes,
        int partitionMaxBytes,
        long prefetchBytes,
        int maxPollRecords,
        IsolationLevel isolation,
        OffsetReset reset,
        boolean checkCrc,
        String rack,
        boolean autoCommit,
        Duration autoCommitInterval,
        Duration apiTimeout) {
    private static final int MIN_FETCH_BYTES = 1 << 10;
    private static final int MAX_FETCH_BYTES = 100 << 20;
    private static final int COPIED_BYTES = 8 << 10;
    private static final long MIN_PREFETCH_BYTES = 64 << 10;

    public ConsumerConfig {
        Objects.requireNonNull(client, "client");
        Objects.requireNonNull(isolation, "isolation");
        Objects.requireNonNull(reset, "reset");
        Objects.requireNonNull(rack, "rack");
        range("fetchMinBytes", fetchMinBytes, 0, MAX_FETCH_BYTES);
        range("fetchMaxBytes", fetchMaxBytes, MIN_FETCH_BYTES, MAX_FETCH_BYTES);
        range("partitionMaxBytes", partitionMaxBytes, MIN_FETCH_BYTES, MAX_FETCH_BYTES);
        range("prefetchBytes", prefetchBytes, Math.max(MIN_PREFETCH_BYTES, 2L * fetchMaxBytes), 1L << 40);
        range("maxPollRecords", maxPollRecords, 1, Integer.MAX_VALUE);
        range(
                "fetchMaxWait",
                fetchMaxWait.toMillis(),
                0,
                client.requestTimeout().toMillis() - 1);
        range("autoCommitInterval", autoCommitInterval.toMillis(), 1, Integer.MAX_VALUE);
        range("apiTimeout", apiTimeout.toMillis(), 1, Integer.MAX_VALUE);
    }

    private static void range(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " must be " + min + " to " + max + ": " + value);
        }
    }

    boolean readCommitted() {
        return isolation == IsolationLevel.READ_COMMITTED;
    }

    FetchSettings fetchSettings(boolean inGroup) {
        return new FetchSettings(
                fetchMaxBytes,
                partitionMaxBytes,
                prefetchBytes,
                COPIED_BYTES,
                client.retryBackoff().toNanos(),
                client.retryBackoffMax().toNanos(),
                client.metadataMaxAge().toNanos(),
                inGroup,
                readCommitted(),
                reset);
    }
}
