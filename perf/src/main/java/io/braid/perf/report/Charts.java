package io.braid.perf.report;

import io.braid.perf.measure.Sample;
import io.braid.perf.plot.BarPlot;
import io.braid.perf.plot.Plot;
import io.braid.perf.plot.Plot.Axis;
import io.braid.perf.plot.Plot.Line;
import io.braid.perf.plot.Plot.Point;
import io.braid.perf.plot.Plot.Series;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;

/** Builds the charts of a report, omitting those without data. Pure. */
final class Charts {
    private static final Axis PARTITIONS = new Axis("partitions", true);
    private static final List<String> CPU_CASES =
            List.of("replay-consume", "replay-128k", "replay-lz4", "replay-zstd", "produce-16k", "tls-produce-128k");
    private static final Map<String, String> PERCENTILES = new LinkedHashMap<>();

    static {
        PERCENTILES.put("p50Ms", "p50");
        PERCENTILES.put("p90Ms", "p90");
        PERCENTILES.put("p99Ms", "p99");
        PERCENTILES.put("p999Ms", "p99.9");
        PERCENTILES.put("p9999Ms", "p99.99");
    }

    private final List<Result> results;

    Charts(List<Result> results) {
        this.results = List.copyOf(results);
    }

    /** Returns the line charts, which have the partition count on the x axis. */
    List<Plot> lines() {
        List<Plot> plots = new ArrayList<>();
        plots.add(new Plot(
                "throughput",
                "1 KB records to random partitions",
                PARTITIONS,
                new Axis("MB/s", false),
                overPartitions(
                        "spread",
                        List.of(
                                new Shown("mbPerS", "", 1, Line.SOLID),
                                new Shown("mbPerS", ", Braid's client", 1, Line.DASHED, "braid")))));
        plots.add(new Plot(
                "memory",
                "Node memory by partition count",
                PARTITIONS,
                new Axis("MB", true),
                overPartitions(
                        "partitions",
                        List.of(
                                new Shown("rssBytes", ": RSS", 1e-6, Line.SOLID),
                                new Shown("heapAfterGcBytes", ": heap after GC", 1e-6, Line.DASHED)))));
        plots.add(new Plot(
                "restart",
                "Restart until kafka-clients has written to 200 random partitions",
                PARTITIONS,
                new Axis("s", true),
                overPartitions(
                        "partitions",
                        List.of(
                                new Shown("killedReadyMs", ": after kill -9", 1e-3, Line.SOLID),
                                new Shown("cleanReadyMs", ": after a clean stop", 1e-3, Line.DASHED)))));
        return plots.stream()
                .filter(plot -> plot.series().stream().anyMatch(s -> !s.points().isEmpty()))
                .toList();
    }

    List<BarPlot> bars() {
        List<BarPlot> plots = new ArrayList<>();
        cpu().ifPresent(plots::add);
        latency("end-to-end").ifPresent(plots::add);
        failover().ifPresent(plots::add);
        return plots;
    }

    /**
     * A field to plot.
     *
     * @param suffix the text after the broker name in the series name
     * @param client the client library
     */
    private record Shown(String field, String suffix, double scale, Line line, String client) {
        Shown(String field, String suffix, double scale, Line line) {
            this(field, suffix, scale, line, "kafka");
        }
    }

    private List<Series> overPartitions(String workload, List<Shown> shown) {
        List<Series> series = new ArrayList<>();
        for (Side side : Side.values()) {
            for (Shown one : shown) {
                Map<Double, List<Double>> byCount = new TreeMap<>();
                results.stream()
                        .filter(result -> result.workload().equals(workload) && side.is(result))
                        .filter(result -> !result.text("case").equals("topics"))
                        .filter(result -> result.client().equals(one.client())
                                && result.text("stopped").isEmpty())
                        .filter(result -> result.number(one.field()).orElse(0) > 0)
                        .forEach(result -> byCount.computeIfAbsent(
                                        result.number("partitions").orElse(1), count -> new ArrayList<>())
                                .add(result.number(one.field()).orElse(0) * one.scale()));
                List<Point> points = new ArrayList<>();
                byCount.forEach((count, values) -> points.add(
                        new Point(count, Sample.of(values).orElseThrow().median())));
                if (!points.isEmpty()) {
                    series.add(new Series(side.title() + one.suffix(), side == Side.BRAID ? 0 : 1, one.line(), points));
                }
            }
        }
        return series;
    }

    private Optional<BarPlot> cpu() {
        List<Comparison> shown = Comparison.of(results, Side.BRAID::is, Side.KAFKA::is).stream()
                .filter(one ->
                        CPU_CASES.contains(one.name()) && one.metric().field().equals("cpuSecondsPerGb"))
                .filter(one -> one.ratio().isPresent())
                .toList();
        List<Double> braid =
                shown.stream().map(one -> one.ours().orElseThrow().median()).toList();
        List<Double> kafka =
                shown.stream().map(one -> one.theirs().orElseThrow().median()).toList();
        return shown.isEmpty()
                ? Optional.empty()
                : Optional.of(new BarPlot(
                        "cpu",
                        "Broker CPU per GB on one node (lower is better)",
                        shown.stream().map(Comparison::name).toList(),
                        "s/GB",
                        false,
                        List.of(
                                new BarPlot.Series(Side.BRAID.title(), braid),
                                new BarPlot.Series(Side.KAFKA.title(), kafka))));
    }

    private Optional<BarPlot> latency(String caseName) {
        List<Result> lines =
                results.stream().filter(r -> r.text("case").equals(caseName)).toList();
        List<BarPlot.Series> series = new ArrayList<>();
        for (Side side : Side.values()) {
            for (String client : List.of("kafka", "braid")) {
                List<Double> values = PERCENTILES.keySet().stream()
                        .map(field -> median(
                                lines.stream()
                                        .filter(side::is)
                                        .filter(r -> r.client().equals(client))
                                        .toList(),
                                field))
                        .toList();
                if (values.stream().allMatch(value -> value > 0)) {
                    series.add(new BarPlot.Series(
                            side.title() + (client.equals("kafka") ? ", kafka-clients" : ", Braid's client"), values));
                }
            }
        }
        return series.isEmpty()
                ? Optional.empty()
                : Optional.of(new BarPlot(
                        "latency-" + caseName,
                        lines.get(0).title(),
                        List.copyOf(PERCENTILES.values()),
                        "ms",
                        true,
                        series));
    }

    private Optional<BarPlot> failover() {
        List<Result> lines = results.stream()
                .filter(result -> result.workload().equals("failover"))
                .toList();
        List<String> cases = lines.stream().map(Result::title).distinct().toList();
        List<BarPlot.Series> series = new ArrayList<>();
        for (Side side : Side.values()) {
            List<Double> values = new ArrayList<>();
            for (String title : cases) {
                double gap = median(
                        lines.stream()
                                .filter(line -> side.is(line) && line.title().equals(title))
                                .toList(),
                        "lostGapMaxMs");
                values.add(gap > 0 ? (Double) gap : null);
            }
            if (values.stream().anyMatch(Objects::nonNull)) {
                series.add(new BarPlot.Series(side.title(), values));
            }
        }
        return series.isEmpty()
                ? Optional.empty()
                : Optional.of(new BarPlot(
                        "failover",
                        "Longest write pause on a killed broker's partitions (kill -9, three brokers)",
                        cases,
                        "ms",
                        true,
                        series));
    }

    /** Returns the median of a field, or NaN if it has no values. */
    private static double median(List<Result> lines, String field) {
        return Sample.of(lines.stream()
                        .map(line -> line.number(field))
                        .filter(OptionalDouble::isPresent)
                        .map(OptionalDouble::getAsDouble)
                        .toList())
                .map(Sample::median)
                .orElse(Double.NaN);
    }
}
