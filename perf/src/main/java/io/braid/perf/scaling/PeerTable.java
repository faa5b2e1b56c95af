package io.braid.perf.scaling;

import io.braid.perf.measure.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the results of one topic count as a Markdown table that marks every row in which Braid loses. */
final class PeerTable {
    private record Metric(String title, String field, double unit, boolean higherIsBetter) {
        boolean isIn(Map<String, Object> result) {
            return result.get(field) != null;
        }

        double value(Map<String, Object> result) {
            return ((Number) result.get(field)).doubleValue() / unit;
        }

        double cost(Map<String, Object> result) {
            return higherIsBetter ? 1 / value(result) : value(result);
        }
    }

    private static final List<Metric> METRICS = List.of(
            new Metric("Creation with a first record, topics/s", "topicsPerS", 1, true),
            new Metric("Writes, records/s", "recordsPerS", 1, true),
            new Metric("Server CPU per record, µs", "cpuMicrosPerRecord", 1, false),
            new Metric("Single write, median, ms", "writeP50Ms", 1, false),
            new Metric("Read of one topic, median, ms", "readP50Ms", 1, false),
            new Metric("Read of one topic, p99, ms", "readP99Ms", 1, false),
            new Metric("Memory, MB", "memoryBytes", 1e6, false),
            new Metric("Disk, MB", "diskBytes", 1e6, false),
            new Metric("Restart after kill -9, s", "killedReadyMs", 1e3, false),
            new Metric("Restart after a clean stop, s", "cleanReadyMs", 1e3, false),
            new Metric("Read after that restart, median, ms", "cleanReadP50Ms", 1, false));

    private PeerTable() {}

    /** @param results the parsed result lines, starting with Braid's */
    static String of(int topics, List<Map<String, Object>> results) {
        List<String> lines = new ArrayList<>();
        List<String> names =
                results.stream().map(result -> (String) result.get("broker")).toList();
        lines.add(row(Sample.number(topics) + " topics", names, "Braid against the best peer"));
        lines.add("|" + "---|".repeat(results.size() + 2));
        for (Metric metric : METRICS) {
            if (results.stream().anyMatch(metric::isIn)) {
                List<String> cells = results.stream()
                        .map(result -> metric.isIn(result) ? Sample.number(metric.value(result)) : "-")
                        .toList();
                lines.add(row(metric.title(), cells, verdict(metric, results)));
            }
        }
        for (Map<String, Object> result : results) {
            if (result.containsKey("stopped")) {
                lines.add("");
                lines.add(String.format(
                        Locale.ROOT,
                        "%s stopped with %,d topics: %s.",
                        result.get("broker"),
                        (Long) result.get("partitionsMade"),
                        result.get("stopped")));
            }
        }
        return String.join("\n", lines) + "\n";
    }

    private static String row(String title, List<String> cells, String verdict) {
        return "| " + title + " | " + String.join(" | ", cells) + " | " + verdict + " |";
    }

    private static String verdict(Metric metric, List<Map<String, Object>> results) {
        Map<String, Object> braid = results.get(0);
        if (!metric.isIn(braid)) {
            return "**Loses: no result**";
        }
        return results.stream()
                .skip(1)
                .filter(metric::isIn)
                .min(Comparator.comparingDouble(metric::cost))
                .map(best -> verdict(metric.cost(braid), metric.cost(best)))
                .orElse("No peer has a result");
    }

    private static String verdict(double braidCost, double peerCost) {
        if (braidCost == peerCost) {
            return "Equal";
        }
        double ratio = Math.max(braidCost, peerCost) / Math.min(braidCost, peerCost);
        String factor = Double.isFinite(ratio) ? ", " + Sample.number(ratio) + " times" : "";
        return braidCost > peerCost ? "**Loses" + factor + "**" : "Wins" + factor;
    }
}
