package io.braid.perf.fleet;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import io.braid.perf.measure.Sample;
import io.braid.perf.plot.Plot;
import io.braid.perf.plot.Plot.Axis;
import io.braid.perf.plot.Plot.Line;
import java.util.List;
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

    private final List<ResultLine> lines;

    FleetPlots(List<ResultLine> lines) {
        this.lines = Results.where(lines, "workload", "fleet");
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
        return Results.where(lines, "broker", broker).stream()
                .filter(line -> line.has("stopped") && line.string("filledBy").equals("partitions"))
                .map(line -> " (did not reach " + Sample.number(line.number("partitions")) + ": "
                        + line.string("stopped").split(":", 2)[0] + ")")
                .findFirst()
                .orElse("");
    }

    private static Plot plot(String name, String title, String unit, Stream<Plot.Series> series) {
        return new Plot(name, title, new Axis("partitions", true), new Axis(unit, true), series.toList());
    }

    private Stream<Plot.Series> series(String field, double scale, Predicate<Object> scenarios) {
        boolean live = field.equals("liveBytes");
        List<ResultLine> shown = lines.stream()
                .filter(line -> scenarios.test(line.string("scenario")) && !line.has("stopped"))
                .filter(line -> line.number(field) > 0 && !(live && isKafka(line)))
                .toList();
        List<String> labels = shown.stream().map(FleetPlots::label).distinct().toList();
        return Results.group(shown, line -> List.of(label(line), isKafka(line))).values().stream()
                .map(own -> {
                    Map<Double, Plot.Point> points = new TreeMap<>();
                    for (ResultLine line : own) {
                        double partitions = line.number("partitions");
                        points.put(partitions, new Plot.Point(partitions, line.number(field) * scale));
                    }
                    boolean kafka = isKafka(own.get(0));
                    String label = label(own.get(0));
                    return new Plot.Series(
                            (live ? "Live batches: " : kafka ? "Kafka: " : "Braid: ") + label,
                            labels.indexOf(label),
                            live ? Line.DOTTED : kafka ? Line.DASHED : Line.SOLID,
                            List.copyOf(points.values()));
                });
    }

    private static boolean isKafka(ResultLine line) {
        return line.string("broker").equals("kafka");
    }

    private static String label(ResultLine line) {
        String scenario = line.string("scenario");
        String first = line.string("filledBy");
        return scenario
                + (first.equals(scenario) || first.equals("partitions") ? "" : " after " + first)
                + (line.number("idleTopics") > 0 ? ", with idle topics" : "")
                + (line.number("replicas") > 1 ? ", " + line.string("replicas") + " replicas" : "")
                + (List.of("", "1g").contains(line.string("heap")) ? "" : ", " + line.string("heap") + " heap");
    }
}
