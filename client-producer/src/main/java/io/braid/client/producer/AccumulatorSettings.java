package io.braid.client.producer;

/**
 * The size and time limits for batching. Times are in nanoseconds.
 *
 * @param batchBytes the maximum size of a batch, unless it holds a single record
 * @param requestBytes the maximum total size of the batches in one request
 * @param lingerNs how long a batch may wait for more records
 * @param adaptive whether a batch waits only while a request to its broker is in flight
 * @param deliveryNs the time from the creation of a batch until it fails if unacknowledged
 * @param maxRequestsInFlight the limit per broker
 * @param retries the maximum number of resends after a retriable error or a lost connection
 * @param plain whether batches are uncompressed, so that their checksum can be computed while they are written
 */
record AccumulatorSettings(
        int batchBytes,
        int requestBytes,
        long lingerNs,
        boolean adaptive,
        long deliveryNs,
        int maxRequestsInFlight,
        int retries,
        long retryNs,
        long maxRetryNs,
        boolean plain) {}
