package io.braid.client.producer;

/**
 * What bounds and paces batches; times in nanoseconds.
 *
 * @param batchBytes a batch is closed before it would become larger, unless it is a single record
 * @param requestBytes likewise for the batches of one request
 * @param lingerNs how long a batch may wait for more records
 * @param adaptive whether it waits only while a request to the broker is on its way
 * @param deliveryNs from the creation of a batch to its failure, when it is not acknowledged
 * @param maxRequestsInFlight to one broker
 * @param retries how often a batch is resent after a retriable error or a lost connection
 * @param plain whether batches are sent as they are written, so that their checksum can be taken on the way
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
