package io.braid.perf.compare;

import java.util.List;
import java.util.Map;

/**
 * Workloads that share one cluster and one warm-up. Immutable.
 *
 * @param name the display name
 * @param nodes the number of nodes to start, or 0 if the commands start their own
 * @param tls whether clients connect with TLS 1.3
 * @param keepNodes whether the nodes start once for all rounds, and idle while another broker is measured
 * @param heap the default heap size per node
 * @param settings additional settings for all nodes
 * @param kafkaSettings additional settings for Apache Kafka nodes
 * @param warmUp the commands whose results are discarded
 */
record Session(
        String name,
        int nodes,
        boolean tls,
        boolean keepNodes,
        String heap,
        Map<String, String> settings,
        Map<String, String> kafkaSettings,
        List<List<String>> warmUp,
        List<Workload> workloads) {
    static final String DEFAULT_HEAP = "1g";

    Session {
        settings = Map.copyOf(settings);
        kafkaSettings = Map.copyOf(kafkaSettings);
        warmUp = List.copyOf(warmUp);
        workloads = List.copyOf(workloads);
    }

    Session(
            String name,
            int nodes,
            boolean tls,
            Map<String, String> kafkaSettings,
            List<List<String>> warmUp,
            List<Workload> workloads) {
        this(name, nodes, tls, false, DEFAULT_HEAP, Map.of(), kafkaSettings, warmUp, workloads);
    }

    /** Returns a session whose nodes free a deleted topic before the next measurement, which would otherwise pay for it. */
    static Session withPromptDeletion(
            String name,
            int nodes,
            boolean tls,
            boolean keepNodes,
            List<List<String>> warmUp,
            List<Workload> workloads) {

        Map<String, String> both = Map.of("log.retention.check.interval.ms", "1000");
        return new Session(
                name, nodes, tls, keepNodes, DEFAULT_HEAP, both, Workloads.KAFKA_SETTINGS, warmUp, workloads);
    }
}
