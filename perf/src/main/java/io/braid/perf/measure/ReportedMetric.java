package io.braid.perf.measure;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A metric shown in reports, as listed in metrics.txt. Immutable.
 *
 * @param field the field name in a result line
 * @param scale the factor that converts a value to the unit in the title
 */
public record ReportedMetric(String field, boolean higherIsBetter, double scale, String title) {
    private static final Map<String, List<List<String>>> TABLES = DataFile.read(ReportedMetric.class, "metrics.txt");

    /** Returns the metrics of a workload, the most important first, or an empty list if it is unknown. */
    public static List<ReportedMetric> of(String workload) {
        return TABLES.getOrDefault(workload, List.of()).stream()
                .map(row -> new ReportedMetric(
                        row.get(0), row.get(1).equals("higher"), Double.parseDouble(row.get(2)), row.get(3)))
                .toList();
    }

    /** Returns the value in the metric's unit, or NaN. */
    public double valueIn(ResultLine line) {
        return line.number(field) * scale;
    }

    public Optional<Sample> sample(List<? extends ResultLine> lines) {
        return Sample.of(
                lines.stream().map(this::valueIn).filter(Double::isFinite).toList());
    }
}
