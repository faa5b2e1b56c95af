package io.braid.perf.profile;

import io.braid.perf.measure.Results;
import io.braid.perf.measure.Sample;
import io.braid.perf.measure.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

        double median(Part part) {
            return Sample.of(rounds, one -> one.perGb(part)).median();
        }

        String cell(ToDoubleFunction<Measurement> figure, int decimals) {
            Sample sample = Sample.of(rounds, figure);
            String median = number(sample.median(), decimals);
            return sample.count() == 1
                    ? median
                    : median + " (" + number(sample.min(), decimals) + "-" + number(sample.max(), decimals) + ")";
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
        Map<String, ToDoubleFunction<SamplingWindow.Used>> seconds = new LinkedHashMap<>();
        for (Part part : Part.values()) {
            seconds.put(part.text(), used -> used.account().seconds(part));
        }
        seconds.put("all", used -> used.account().seconds());
        seconds.put("  in the kernel", used -> used.account().kernelSeconds);
        seconds.put("  in cold code", used -> used.account().coldSeconds);
        seconds.put("kernel threads (additional)", SamplingWindow.Used::kernelThreadSeconds);
        Table table = new Table("", columns.stream().map(Column::title));
        seconds.forEach((label, figure) -> {
            ToDoubleFunction<Measurement> perGb = one -> one.perGb(figure.applyAsDouble(one.used()));
            table.row(label, columns.stream().map(column -> column.cell(perGb, 2)));
        });
        table.row("MB/s", columns.stream().map(column -> column.cell(Measurement::mbPerS, 0)));
        Load load = all.get(0).load();
        StringBuilder text = new StringBuilder(load.text() + (load.nodes() > 1 ? ", three nodes" : ""));
        text.append(": broker CPU seconds per GB, median (min-max)\n" + table.aligned() + "\n");
        columns.stream()
                .filter(column -> column.broker().equals("braid"))
                .reduce((first, last) -> last)
                .ifPresent(column -> explain(text, column, columns));
        return text.toString();
    }

    /** Appends the most expensive parts, their difference from Kafka, and their call sites. */
    private static void explain(StringBuilder text, Column ours, List<Column> columns) {
        text.append("most expensive parts of ").append(ours.title()).append(":\n");
        Measurement last = ours.rounds().get(ours.rounds().size() - 1);
        List<Part> parts = new ArrayList<>(List.of(Part.values()));
        parts.sort(Comparator.comparingDouble(ours::median).reversed());
        for (Part part : parts.subList(0, PARTS_EXPLAINED)) {
            text.append("  " + part.text() + " " + number(ours.median(part), 2));
            for (Column kafka : Results.where(columns, other -> other.warm() == ours.warm() && !other.equals(ours))) {
                double difference = ours.median(part) - kafka.median(part);
                text.append(String.format(Locale.ROOT, ", %+.2f compared with Kafka", difference));
            }
            text.append('\n');
            for (Ranking.Share place : last.used().account().top(part, PLACES)) {
                text.append("    " + number(last.perGb(place.weight()), 3) + "  " + place.name() + "\n");
            }
        }
    }
}
