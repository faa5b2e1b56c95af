package io.braid.perf.routing;

import io.braid.perf.measure.ResultLine;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The results of one strategy. Immutable.
 *
 * @param trouble the outcome of each failure scenario
 */
record StrategyResult(RoutingMode strategy, Quiet quiet, Map<Event, Outcome> trouble) {
    /**
     * The results on a healthy cluster.
     *
     * @param p50Ms the median latency of single records
     * @param cpuMicros the total broker CPU time per single record
     * @param mbPerS the throughput with 128 KB batches
     */
    record Quiet(double p50Ms, double p99Ms, double cpuMicros, double mbPerS) {}

    /** A failure scenario. */
    enum Event {
        KILLED("leader killed"),
        RESTARTED("node restarted"),
        ALONE("quorum down"),
        OLD_MAP("stale metadata");

        private final String title;

        Event(String title) {
            this.title = title;
        }
    }

    /** The number of failed records and the maximum latency from the scheduled time to the acknowledgment. */
    record Outcome(int failed, double longestMs) {}

    StrategyResult {
        trouble = new LinkedHashMap<>(trouble);
    }

    boolean good() {
        return trouble.values().stream().allMatch(outcome -> outcome.failed() == 0);
    }

    ResultLine put(ResultLine line) {
        line.put("strategy", strategy.strategy())
                .put("p50Ms", quiet.p50Ms())
                .put("p99Ms", quiet.p99Ms())
                .put("cpuMicrosPerRequest", quiet.cpuMicros())
                .put("mbPerS", quiet.mbPerS());
        trouble.forEach((event, outcome) -> {
            String name = event.name().toLowerCase(Locale.ROOT).replace("_map", "Map");
            line.put(name + "Failed", outcome.failed()).put(name + "LongestMs", outcome.longestMs());
        });
        return line;
    }

    /** Returns the header of the Markdown table. */
    static String tableHead() {
        StringBuilder head = new StringBuilder(
                "| strategy | latency, ms: p50, p99 | broker CPU per request, µs | MB/s, 128 KB batches |");
        StringBuilder rule = new StringBuilder("|---|---|---|---|");
        for (Event event : Event.values()) {
            head.append(' ').append(event.title).append(": failed, max ms |");
            rule.append("---|");
        }
        return head + "\n" + rule;
    }

    String tableRow() {
        StringBuilder row = new StringBuilder(String.format(
                Locale.ROOT,
                "| %s | %.2f, %.2f | %.0f | %.0f |",
                strategy.strategy(),
                quiet.p50Ms(),
                quiet.p99Ms(),
                quiet.cpuMicros(),
                quiet.mbPerS()));
        for (Event event : Event.values()) {
            Outcome outcome = trouble.get(event);
            row.append(
                    outcome == null
                            ? " - |"
                            : String.format(Locale.ROOT, " %d, %.0f |", outcome.failed(), outcome.longestMs()));
        }
        return row.toString();
    }
}
