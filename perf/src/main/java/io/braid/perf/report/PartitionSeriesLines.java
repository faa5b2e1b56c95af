package io.braid.perf.report;

import io.braid.perf.measure.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeSet;

/**
 * The results of one series of partition counts, for both brokers. Immutable.
 *
 * @param lines the {@code partitions} result lines of one case
 */
record PartitionSeriesLines(List<Result> lines) {
    PartitionSeriesLines {
        lines = List.copyOf(lines);
    }

    /** Returns all series, in the order of the result lines. */
    static List<PartitionSeriesLines> of(List<Result> results) {
        List<Result> all = results.stream()
                .filter(result -> result.workload().equals("partitions"))
                .toList();
        return all.stream()
                .map(Result::caseName)
                .distinct()
                .map(name -> new PartitionSeriesLines(
                        all.stream().filter(r -> r.caseName().equals(name)).toList()))
                .toList();
    }

    String title() {
        return lines.get(0).title();
    }

    /** Returns the partition counts that at least one broker reached. */
    List<Long> counts() {
        TreeSet<Long> counts = new TreeSet<>();
        reached().forEach(line -> counts.add((long) line.number("partitions").orElse(0)));
        return List.copyOf(counts);
    }

    /** Returns the lines of the partition counts that were reached. */
    List<Result> reached() {
        return lines.stream().filter(line -> line.text("stopped").isEmpty()).toList();
    }

    /** Returns the sample of one metric over all runs with the given partition count. */
    Optional<Sample> figure(String broker, long partitions, ReportedMetric metric) {
        return Sample.of(reached().stream()
                .filter(line -> line.broker().equals(broker))
                .filter(line -> line.number("partitions").orElse(-1) == partitions)
                .map(metric::valueIn)
                .filter(OptionalDouble::isPresent)
                .map(OptionalDouble::getAsDouble)
                .toList());
    }

    /** Compares all metrics at the partition counts that both brokers reached. */
    List<Comparison> comparisons() {
        List<Comparison> all = new ArrayList<>();
        for (long count : counts()) {
            for (ReportedMetric metric : ReportedMetric.OF_PARTITIONS) {
                Optional<Sample> ours = figure(Side.BRAID.broker(), count, metric);
                Optional<Sample> theirs = figure(Side.KAFKA.broker(), count, metric);
                if (ours.isPresent() && theirs.isPresent()) {
                    String title = String.format(Locale.ROOT, "%,d partitions, %s", count, title());
                    all.add(new Comparison(title, metric, ours, theirs, List.of()));
                }
            }
        }
        return all;
    }

    /** Returns one row per metric and broker, with one column per partition count. */
    List<List<String>> rows() {
        List<List<String>> rows = new ArrayList<>();
        for (ReportedMetric metric : ReportedMetric.OF_PARTITIONS) {
            for (Side side : Side.values()) {
                List<String> row = new ArrayList<>(List.of(metric.title(), side.title()));
                counts().forEach(count -> row.add(
                        figure(side.broker(), count, metric).map(Sample::text).orElse("")));
                if (row.stream().skip(2).anyMatch(cell -> !cell.isEmpty())) {
                    rows.add(row);
                }
            }
        }
        return rows;
    }

    List<String> head() {
        List<String> head = new ArrayList<>(List.of("partitions", ""));
        counts().forEach(count -> head.add(String.format(Locale.ROOT, "%,d", count)));
        return head;
    }

    /** Returns the lines that explain why a broker did not reach a partition count. */
    List<Result> stops() {
        return lines.stream().filter(line -> !line.text("stopped").isEmpty()).toList();
    }
}
