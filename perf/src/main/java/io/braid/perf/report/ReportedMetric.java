package io.braid.perf.report;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * A metric shown in reports. Immutable.
 *
 * @param field the field name in a result line
 * @param title the display name, including the unit
 * @param scale the factor that converts a value to that unit
 * @param better whether higher or lower values are better
 */
record ReportedMetric(String field, String title, double scale, Better better) {
    private static final double MB = 1e-6;

    enum Better {
        HIGHER,
        LOWER
    }

    private static final ReportedMetric MB_PER_S = higher("mbPerS", "MB/s");
    private static final ReportedMetric CPU_PER_GB = lower("cpuSecondsPerGb", "broker CPU, s/GB");
    private static final ReportedMetric CLIENT_CPU_PER_GB = lower("clientCpuSecondsPerGb", "client CPU, s/GB");
    private static final ReportedMetric CPU_PER_RECORD = lower("cpuMicrosPerRecord", "broker CPU, µs/record");
    private static final ReportedMetric P50 = lower("p50Ms", "p50, ms");
    private static final ReportedMetric P99 = lower("p99Ms", "p99, ms");
    private static final ReportedMetric P999 = lower("p999Ms", "p99.9, ms");
    private static final ReportedMetric P9999 = lower("p9999Ms", "p99.99, ms");

    /** Describes the conditions of a round, and is not compared. */
    static final ReportedMetric OTHER_CPU = lower("otherCpuPercent", "other CPU, % of a core");

    private static final Map<String, List<ReportedMetric>> BY_WORKLOAD = Map.ofEntries(
            entry("produce", List.of(MB_PER_S, CPU_PER_GB, CLIENT_CPU_PER_GB, P50, P99)),
            entry("consume", List.of(MB_PER_S, CPU_PER_GB, CLIENT_CPU_PER_GB)),
            entry("end-to-end", List.of(P50, P99, P999, P9999, CPU_PER_RECORD)),
            entry("replay-produce", List.of(MB_PER_S, CPU_PER_GB)),
            entry("replay-consume", List.of(MB_PER_S, CPU_PER_GB)),
            entry("replay-latency", List.of(P50, P99, P999, CPU_PER_RECORD)),
            entry(
                    "devices",
                    List.of(
                            CPU_PER_RECORD,
                            scaled("memoryBytesPerConnection", "memory, KB/connection", 1e-3),
                            lower("pageFaultsPerS", "page faults/s"),
                            P50,
                            P99)),
            entry("views", List.of(higher("recordsPerS", "records/s"), CPU_PER_RECORD)),
            entry("spread", List.of(MB_PER_S, CPU_PER_RECORD, P99)),
            entry("groups-commits", List.of(higher("commitsPerS", "commits/s"), P50, P99)),
            entry(
                    "groups-rebalance",
                    List.of(
                            lower("joinMs", "initial rebalance, ms"),
                            lower("oneJoinsMs", "rebalance after a join, ms"),
                            lower("oneLeavesMs", "rebalance after a leave, ms"),
                            lower("idleCpuPercent", "broker CPU with a stable group, percent of a core"))),
            entry(
                    "groups-many",
                    List.of(
                            higher("joinsPerS", "groups formed/s"),
                            higher("heartbeatsPerS", "heartbeats/s"),
                            lower("cpuMicrosPerHeartbeat", "broker CPU, µs/heartbeat"),
                            P50,
                            P99,
                            lower("heapBytesPerGroup", "heap, bytes/group"))),
            entry(
                    "transactions-ends",
                    List.of(
                            P50,
                            P99,
                            lower("endedP50Ms", "p50 until all markers are written, ms"),
                            lower("cpuMsPerTransaction", "broker CPU, ms/transaction"))),
            entry(
                    "connections",
                    List.of(
                            lower("aloneP99Ms", "p99 before, ms"),
                            lower("besideP99Ms", "p99 while connecting, ms"),
                            lower("openedSeconds", "time to open all connections, s"))),
            entry(
                    "tenants",
                    List.of(
                            lower("aloneP99Ms", "p99 alone, ms"),
                            lower("besideP99Ms", "p99 with the throttled tenant, ms"),
                            higher("boundedMbPerS", "throttled tenant, MB/s"))),
            entry(
                    "catch-up",
                    List.of(
                            MB_PER_S,
                            CPU_PER_GB,
                            lower("aloneP99Ms", "producer p99 alone, ms"),
                            lower("besideP99Ms", "producer p99 during the read, ms"))),
            entry("transactions-steady", List.of(MB_PER_S, CPU_PER_GB)),
            entry(
                    "transactions-ids",
                    List.of(higher("idsPerS", "ids initialized/s"), lower("heapBytesPerId", "heap, bytes/id"))),
            entry(
                    "partitions",
                    List.of(
                            scaled("heapAfterGcBytes", "heap after GC, MB", MB),
                            lower("metadataMs", "Metadata request for all topics, ms"),
                            lower("createdMs", "creation until 100 random partitions accept writes, ms"),
                            scaled("rssBytes", "RSS, MB", MB),
                            lower("fds", "file descriptors"),
                            scaled("diskBytes", "disk, MB", MB),
                            lower("killedReadyLineMs", "restart after kill -9 until the node is ready, ms"),
                            lower(
                                    "killedReadyMs",
                                    "restart until kafka-clients has also written to 200 partitions, ms"))),
            entry("start", List.of(lower("readyMs", "startup time, ms"), scaled("rssBytes", "RSS when idle, MB", MB))),
            entry(
                    "failover",
                    List.of(
                            lower("lostGapMedianMs", "write pause, killed broker's partitions, median, ms"),
                            lower("lostGapMaxMs", "write pause, killed broker's partitions, max, ms"),
                            lower("otherGapMaxMs", "write pause, other partitions, max, ms"))));

    /** Returns the metrics of a workload, the most important first, or an empty list if it is unknown. */
    static List<ReportedMetric> of(String workload) {
        return BY_WORKLOAD.getOrDefault(workload, List.of());
    }

    /** Returns the value converted to the metric's unit. */
    OptionalDouble valueIn(Result result) {
        OptionalDouble value = result.number(field);
        return value.isPresent() ? OptionalDouble.of(value.getAsDouble() * scale) : value;
    }

    private static ReportedMetric higher(String field, String title) {
        return new ReportedMetric(field, title, 1, Better.HIGHER);
    }

    private static ReportedMetric lower(String field, String title) {
        return new ReportedMetric(field, title, 1, Better.LOWER);
    }

    private static ReportedMetric scaled(String field, String title, double scale) {
        return new ReportedMetric(field, title, scale, Better.LOWER);
    }
}
