package io.braid.perf.profile;

import io.braid.perf.measure.Results;
import io.braid.perf.measure.Sample;
import io.braid.perf.measure.Table;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats CPU breakdowns as tables. Stateless. */
final class CpuBreakdownText {
    private static final int PARTS_EXPLAINED = 5;
    private static final int PLACES = 4;

    /** All rounds of one broker, either fresh or warm. */
    private record Column(String broker, boolean warm, List<Measurement> rounds) {
        String title() {
            return (broker.equals("braid") ? "Braid" : "Kafka") + (warm ? ", warm" : ", fresh");
        }

        double median(ToDoubleFunction<Measurement> figure) {
            return sample(figure).median();
        }

        String cell(ToDoubleFunction<Measurement> figure, int decimals) {
            Sample sample = sample(figure);
            String median = number(sample.median(), decimals);
            return sample.count() == 1
                    ? median
                    : median + " (" + number(sample.min(), decimals) + "-" + number(sample.max(), decimals) + ")";
        }

        private Sample sample(ToDoubleFunction<Measurement> figure) {
            return Sample.of(rounds, figure);
        }
    }

    private CpuBreakdownText() {}

    private static String number(double value, int decimals) {
        return String.format(Locale.ROOT, "%." + decimals + "f", value);
    }

    /** Returns one table per workload, followed by the call sites of Braid's most expensive parts. */
    static String of(List<Measurement> all) {
        return Stream.of(Load.values())
                .map(load -> all.stream().filter(one -> one.load() == load).toList())
                .filter(ofLoad -> !ofLoad.isEmpty())
                .map(CpuBreakdownText::table)
                .collect(Collectors.joining("\n"));
    }

    private static String table(List<Measurement> all) {
        List<Column> columns = Results.group(all, one -> List.of(one.broker(), one.warm())).values().stream()
                .map(rounds -> new Column(rounds.get(0).broker(), rounds.get(0).warm(), rounds))
                .sorted(Comparator.comparing(Column::warm).thenComparing(Column::broker))
                .toList();
        Table table = new Table("", columns.stream().map(Column::title));
        for (Part part : Part.values()) {
            row(table, part.text(), columns, one -> one.perGb(part), 2);
        }
        row(table, "all", columns, one -> one.perGb(one.used().account().seconds()), 2);
        row(
                table,
                "  in the kernel",
                columns,
                one -> one.perGb(one.used().account().kernelSeconds()),
                2);
        row(
                table,
                "  in cold code",
                columns,
                one -> one.perGb(one.used().account().coldSeconds()),
                2);
        row(
                table,
                "kernel threads (additional)",
                columns,
                one -> one.perGb(one.used().kernelThreadSeconds()),
                2);
        row(table, "MB/s", columns, Measurement::mbPerS, 0);
        Load load = all.get(0).load();
        StringBuilder text = new StringBuilder(load.text() + (load.nodes() > 1 ? ", three nodes" : ""));
        text.append(": broker CPU seconds per GB, median (min-max)\n" + table.aligned() + "\n");
        columns.stream()
                .filter(column -> column.broker().equals("braid"))
                .reduce((first, last) -> last)
                .ifPresent(column -> explain(text, column, columns));
        return text.toString();
    }

    private static void row(
            Table table, String label, List<Column> columns, ToDoubleFunction<Measurement> figure, int decimals) {
        table.row(label, columns.stream().map(column -> column.cell(figure, decimals)));
    }

    /** Appends the most expensive parts, their difference from Kafka, and their call sites. */
    private static void explain(StringBuilder text, Column ours, List<Column> columns) {
        text.append("most expensive parts of ").append(ours.title()).append(":\n");
        Stream.of(Part.values())
                .sorted(Comparator.comparingDouble((Part part) -> -ours.median(one -> one.perGb(part))))
                .limit(PARTS_EXPLAINED)
                .forEach(part -> {
                    double median = ours.median(one -> one.perGb(part));
                    text.append("  ").append(part.text()).append(' ').append(number(median, 2));
                    columns.stream()
                            .filter(column -> column.warm() == ours.warm()
                                    && !column.broker().equals(ours.broker()))
                            .forEach(kafka -> text.append(String.format(
                                    Locale.ROOT,
                                    ", %+.2f compared with Kafka",
                                    median - kafka.median(one -> one.perGb(part)))));
                    text.append('\n');
                    places(text, part, ours.rounds().get(ours.rounds().size() - 1));
                });
    }

    private static void places(StringBuilder text, Part part, Measurement last) {
        for (Ranking.Share place : last.used().account().top(part, PLACES)) {
            text.append("    ")
                    .append(number(last.perGb(place.weight()), 3))
                    .append("  ")
                    .append(place.name())
                    .append('\n');
        }
    }
}
