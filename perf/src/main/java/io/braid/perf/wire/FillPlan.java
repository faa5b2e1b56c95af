package io.braid.perf.wire;

import io.braid.perf.measure.LoadTopics;

/**
 * The parameters of a {@link Filler}. Immutable.
 *
 * @param topics the topics to write to
 * @param recordBytes the value size
 * @param partitionsPerRequest the partitions per request, with one batch each
 * @param connections the number of concurrent connections
 * @param inFlight the in-flight requests per connection
 * @param idempotent whether each partition gets its own producer id
 * @param alone whether this is the only writer, so that the record of round N must get offset N
 */
public record FillPlan(
        LoadTopics topics,
        int recordBytes,
        int partitionsPerRequest,
        int connections,
        int inFlight,
        boolean idempotent,
        boolean alone) {
    private static final long FIRST_PRODUCER_ID = 1L << 40;

    /** Returns the total partition count. */
    public int partitions() {
        return topics.partitions();
    }

    /** Returns the number of requests needed to write to every partition once. */
    int chunks() {
        return (partitions() + partitionsPerRequest - 1) / partitionsPerRequest;
    }

    /** Returns the global index of a request's first partition. */
    int firstOf(int chunk) {
        return chunk * partitionsPerRequest;
    }

    /** Returns the global index after a request's last partition. */
    int endOf(int chunk) {
        return Math.min(partitions(), firstOf(chunk) + partitionsPerRequest);
    }

    long producerId(int partition) {
        return FIRST_PRODUCER_ID + partition;
    }
}
