package io.braid.perf.compare;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Workloads that share one cluster and one warm-up.
 *
 * @param nodes the number of nodes to start, or 0 if the commands start their own
 * @param heap the default heap size per node
 * @param warmUp the commands whose results are discarded
 */
record Session(
        String name, int nodes, String heap, List<String> flags, List<List<String>> warmUp, List<Workload> workloads) {
    /** Returns whether clients connect with TLS 1.3. */
    boolean tls() {
        return flags.contains("tls");
    }

    /** Returns whether the nodes start once for all rounds, and idle while another broker is measured. */
    boolean keepNodes() {
        return flags.contains("keep-nodes");
    }

    /** Returns a new, mutable configuration for a broker's nodes. */
    Map<String, String> settings(String broker) {
        Map<String, String> all = new TreeMap<>(broker.equals(Workload.KAFKA) ? Workloads.KAFKA_SETTINGS : Map.of());
        if (flags.contains("prompt-deletion")) { // Otherwise the next measurement would pay for a deleted topic.
            all.put("log.retention.check.interval.ms", "1000");
        }
        return all;
    }
}
