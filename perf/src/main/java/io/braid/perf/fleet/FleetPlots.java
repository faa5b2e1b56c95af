package io.braid.perf.fleet;

import io.braid.perf.plot.Plot;
import io.braid.perf.plot.Plot.Axis;
import io.braid.perf.plot.Plot.Line;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Builds plots over the partition count from parsed result lines. A later line replaces an earlier one with the same
 * broker, scenario, heap size, replica count and partition count. Pure.
 */
final class FleetPlots {
    private static final List<String> LOADS = List.of("append", "retention", "compaction", "soak");

    private final List<Map<String, Object>> lines;

    FleetPlots(List<Map<String, Object>> lines) {
        this.lines = lines.stream()
                .filter(line -> "fleet".equals(line.get("workload")))
                .toList();
    }

    /** Returns the plots that have data. */
    List<Plot> plots() {
        Predicate<Object> any = scenario -> true;
        Predicate<Object> writes =
                scenario -> !List.of("idle", "restart", "verify").contains(scenario);
        return Stream.of(
                        scaling(),
                        plot("heap", "Heap after a full collection", "MB", series("heapAfterGcBytes", 1e-6, writes)),
                        plot("cpu", "Broker CPU per record", "microseconds", series("cpuMicrosPerRecord", 1, any)),
                        plot("p99", "Worst 10-second p99 of produce latency", "ms", series("worstP99Ms", 1, any)),
                        plot(
                                "disk",
                                "Disk use and live batches",
                                "MB",
                                Stream.concat(
                                        series("diskBytes", 1e-6, LOADS::contains),
                                        series("liveBytes", 1e-6, LOADS::contains))),
                        plot(
                                "restart",
                                "Restart after kill -9, until 200 random partitions accept a write",
                                "s",
                                series("killedReadyMs", 1e-3, any)),
                        plot("idle", "CPU of idle brokers", "% of one core", series("idleCpuPercent", 1, any)))
                .filter(plot -> !plot.series().isEmpty())
                .toList();
    }

    /** Returns the README's chart, which has one line per broker, and names any failure in the legend. */
    private Plot scaling() {
        return plot(
                "scaling",
                "Heap of one node with writes to random partitions",
                "heap after GC, MB",
                series("heapAfterGcBytes", 1e-6, "append"::equals)
                        .filter(one -> one.name().endsWith(": append"))
                        .map(one -> one.name().startsWith("Kafka")
                                ? new Plot.Series("Apache Kafka" + failure("kafka"), 1, one.line(), one.points())
                                : new Plot.Series("Braid" + failure("braid"), 0, one.line(), one.points())));
    }

    private String failure(String broker) {
        return lines.stream()
                .filter(line -> broker.equals(line.get("broker"))
                        && line.containsKey("stopped")
                        && "partitions".equals(line.get("filledBy")))
                .map(line -> String.format(
                        Locale.ROOT,
                        " (did not reach %,d: %s)",
                        ((Number) line.get("partitions")).longValue(),
                        line.get("stopped").toString().split(":", 2)[0]))
                .findFirst()
                .orElse("");
    }

    private static Plot plot(String name, String title, String unit, Stream<Plot.Series> series) {
        return new Plot(name, title, new Axis("partitions", true), new Axis(unit, true), series.toList());
    }

    private Stream<Plot.Series> series(String field, double scale, Predicate<Object> scenarios) {
        record Key(String label, boolean kafka) {}
        boolean live = field.equals("liveBytes");
        Map<Key, Map<Double, Double>> values = new LinkedHashMap<>();
        List<String> labels = new ArrayList<>();
        for (Map<String, Object> line : lines) {
            boolean kafka = "kafka".equals(line.get("broker"));
            if (scenarios.test(line.get("scenario"))
                    && !line.containsKey("stopped")
                    && !(live && kafka)
                    && line.get(field) instanceof Number value
                    && value.doubleValue() > 0) {
                values.computeIfAbsent(new Key(label(line), kafka), key -> new TreeMap<>())
                        .put(((Number) line.get("partitions")).doubleValue(), value.doubleValue() * scale);
                if (!labels.contains(label(line))) {
                    labels.add(label(line));
                }
            }
        }
        return values.entrySet().stream()
                .map(entry -> new Plot.Series(
                        (live ? "Live batches: " : entry.getKey().kafka() ? "Kafka: " : "Braid: ")
                                + entry.getKey().label(),
                        labels.indexOf(entry.getKey().label()),
                        live ? Line.DOTTED : entry.getKey().kafka() ? Line.DASHED : Line.SOLID,
                        entry.getValue().entrySet().stream()
                                .map(point -> new Plot.Point(point.getKey(), point.getValue()))
                                .toList()));
    }

    private static String label(Map<String, Object> line) {
        Object scenario = line.get("scenario");
        Object first = line.get("filledBy");
        return scenario
                + (first.equals(scenario) || first.equals("partitions") ? "" : " after " + first)
                + (line.getOrDefault("idleTopics", 0L).equals(0L) ? "" : ", with idle topics")
                + (line.get("replicas").equals(1L) ? "" : ", " + line.get("replicas") + " replicas")
                + (line.getOrDefault("heap", "1g").equals("1g") ? "" : ", " + line.get("heap") + " heap");
    }
}
