package io.braid.perf.plot;

import java.util.List;
import java.util.Objects;

/**
 * The data of a grouped bar chart. Immutable.
 *
 * @param name the file name without an extension
 * @param categories the labels of the x axis
 * @param log whether the y axis is logarithmic, which requires positive values
 */
public record BarPlot(
        String name, String title, List<String> categories, String yTitle, boolean log, List<Series> series) {
    public BarPlot {
        categories = List.copyOf(categories);
        series = List.copyOf(series);
        for (Series one : series) {
            if (one.values().size() != categories.size()) {
                throw new IllegalArgumentException(
                        one.name() + " has " + one.values().size() + " values");
            }
        }
    }

    /** Returns the largest power of ten below all values, or 1 if there are none. */
    double floor() {
        double least = series.stream()
                .flatMap(one -> one.values().stream())
                .filter(Objects::nonNull)
                .mapToDouble(Double::doubleValue)
                .min()
                .orElse(10);
        return Math.pow(10, Math.ceil(Math.log10(least)) - 1);
    }

    /**
     * The bars of one color.
     *
     * @param values one value per category; null for a missing value
     */
    public record Series(String name, List<Double> values) {}
}
