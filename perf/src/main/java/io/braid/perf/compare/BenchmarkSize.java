package io.braid.perf.compare;

/**
 * The size of a comparison. Immutable.
 *
 * @param rounds the number of rounds per broker
 * @param seconds the duration of a workload
 * @param warmUpSeconds the warm-up time before each workload
 * @param brokerWarmUpSeconds the warm-up time after each node startup
 * @param gb the amount of data to consume
 * @param partitions the maximum partition count for Braid
 * @param kafkaPartitions the series of partition counts for Apache Kafka, which may not reach the last one
 * @param braidPartitions the series of partition counts for Braid
 * @param failoverPartitions the number of idle partitions in the failover test
 * @param connections the number of connections opened concurrently
 * @param rate the record rate of the OpenMessaging benchmark workloads
 */
record BenchmarkSize(
        int rounds,
        int seconds,
        int warmUpSeconds,
        int brokerWarmUpSeconds,
        double gb,
        int partitions,
        String kafkaPartitions,
        String braidPartitions,
        int failoverPartitions,
        int rate,
        int connections) {

    /** The size of the published comparison: three rounds of 30 s for every workload. */
    static final BenchmarkSize FULL = new BenchmarkSize(
            3, 30, 3, 30, 2, 1_000_000, "1000,10000", "1000,10000,100000,1000000", 3_000, 50_000, 10_000);

    /** One round with smaller loads. */
    static final BenchmarkSize QUICK =
            new BenchmarkSize(1, 5, 2, 8, 1, 100_000, "1000,5000", "1000,10000,100000", 1_000, 20_000, 10_000);

    /** The regression check: about ten minutes. It has no workloads with many partitions or connections. */
    static final BenchmarkSize REGRESSION = new BenchmarkSize(4, 4, 2, 30, 2, 0, "", "", 0, 50_000, 0);

    /** A smoke test whose results are meaningless. */
    static final BenchmarkSize TINY = new BenchmarkSize(1, 1, 1, 1, 0.01, 200, "10,20", "10,20", 20, 500, 50);

    /** Returns the most data that a producer may write in a round: 1 GB per second at the full size. */
    double maxWrittenGb() {
        return gb * seconds / 2;
    }

    BenchmarkSize withRounds(int count, int secondsEach) {
        return new BenchmarkSize(
                count,
                secondsEach,
                warmUpSeconds,
                brokerWarmUpSeconds,
                gb,
                partitions,
                kafkaPartitions,
                braidPartitions,
                failoverPartitions,
                rate,
                connections);
    }
}
