package io.braid.perf.measure;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The median and range of one metric over several runs. Immutable.
 *
 * @param count the number of runs
 */
public record Sample(double median, double min, double max, int count) {

    /** Summarizes the values, or returns empty if there are none. */
    public static Optional<Sample> of(Collection<Double> values) {
        if (values.isEmpty()) {
            return Optional.empty();
        }
        double[] sorted =
                values.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        int middle = sorted.length / 2;
        double median = sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return Optional.of(new Sample(median, sorted[0], sorted[sorted.length - 1], sorted.length));
    }

    /** Returns the nearest-rank percentile of sorted values, or NaN if there are none. */
    public static double percentile(double[] ascending, double percent) {
        int rank = (int) Math.ceil(percent / 100 * ascending.length);
        return ascending.length == 0 ? Double.NaN : ascending[Math.max(0, rank - 1)];
    }

    /** Returns whether the two ranges overlap. */
    public boolean overlaps(Sample other) {
        return min <= other.max && other.min <= max;
    }

    /** Formats the median and, for several runs, the range. */
    public String text() {
        return count == 1 ? number(median) : number(median) + " (" + number(min) + "-" + number(max) + ")";
    }

    /** Formats a number with three significant digits, or as an integer if it has more digits than that. */
    public static String number(double value) {
        double size = Math.abs(value);
        if (value == Math.rint(value) && size < 1e15) {
            return String.format(Locale.ROOT, "%,d", (long) value);
        }
        int decimals = size >= 100 ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : 3;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }

    /** Summarizes one metric of a non-empty list of runs. */
    public static <T> Sample of(Collection<T> runs, ToDoubleFunction<T> metric) {
        return of(runs.stream().map(metric::applyAsDouble).toList()).orElseThrow();
    }
}
