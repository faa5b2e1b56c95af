package io.braid.perf.pipeline;

import io.braid.perf.measure.Named;
import java.util.List;
import java.util.stream.Stream;

/** The scenarios, each with the result fields that are compared across partition counts. */
enum Scenario implements Named {
    STEADY,
    PATTERN,
    REBALANCE,
    FAILOVER,
    BACKLOG;

    /** Returns the number of nodes, which is also the replication factor. */
    int nodes() {
        return this == FAILOVER ? 3 : 1;
    }

    List<String> metrics() {
        return switch (this) {
            case STEADY ->
                List.of("firstRecordMs", "p50Ms", "p99Ms", "clientCpuPercent", "cpuPercent", "heapAfterGcBytes");
            case PATTERN ->
                Stream.concat(STEADY.metrics().stream(), Stream.of("newTopicMs"))
                        .toList();
            case REBALANCE -> List.of("joinMaxMs", "leaveMaxMs", "restartMaxMs");
            case FAILOVER -> List.of("killMaxMs");
            case BACKLOG -> List.of("recordsPerS", "viewRecordsPerS", "speedOfView");
        };
    }

    @Override
    public String toString() {
        return text();
    }
}
