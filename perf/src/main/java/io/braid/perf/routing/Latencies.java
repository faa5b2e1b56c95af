package io.braid.perf.routing;

/** The latencies of a workload, from each record's scheduled time to its acknowledgment. */
interface Latencies {
    /** Returns the latencies of all acknowledged records in milliseconds. */
    double[] ascendingMs();

    /** Returns the maximum latency of a partition's records that were due in a wall-clock interval, or 0. */
    double longestMs(int partition, long fromMs, long toMs);

    /** Returns the number of records that failed permanently. */
    int failed();
}
