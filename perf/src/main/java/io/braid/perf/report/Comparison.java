package io.braid.perf.report;

import io.braid.perf.measure.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Predicate;

/**
 * One metric of one benchmark case, for the candidate (such as Braid) and the baseline (such as Apache Kafka).
 * Immutable.
 *
 * @param title the title of the case
 * @param ours the candidate's sample, if measured
 * @param theirs the baseline's sample, if measured
 */
record Comparison(String title, ReportedMetric metric, Optional<Sample> ours, Optional<Sample> theirs) {

    /** The candidate's result relative to the baseline. */
    enum Verdict {
        BETTER,
        WORSE,
        /** The medians differ by less than 5%, or the ranges of repeated runs overlap. */
        NO_DIFFERENCE,
        /** A sample is missing, or the baseline is 0. */
        UNKNOWN
    }

    private static final double NEAR = 0.05;

    /**
     * Compares every metric that at least one side measured, in the order of the result lines.
     *
     * @param ours selects the candidate's lines
     */
    static List<Comparison> of(List<Result> results, Predicate<Result> ours, Predicate<Result> theirs) {
        List<Comparison> all = new ArrayList<>();
        results.stream().map(Result::caseName).distinct().forEach(name -> {
            List<Result> lines =
                    results.stream().filter(r -> r.caseName().equals(name)).toList();
            for (ReportedMetric metric : ReportedMetric.of(lines.get(0).workload())) {
                Comparison one = new Comparison(
                        lines.get(0).title(), metric, sample(lines, ours, metric), sample(lines, theirs, metric));
                if (one.ours.isPresent() || one.theirs.isPresent()) {
                    all.add(one);
                }
            }
        });
        return all;
    }

    private static Optional<Sample> sample(List<Result> lines, Predicate<Result> which, ReportedMetric metric) {
        return Sample.of(lines.stream()
                .filter(which)
                .map(metric::valueIn)
                .filter(OptionalDouble::isPresent)
                .map(OptionalDouble::getAsDouble)
                .toList());
    }

    /** Returns the candidate's median divided by the baseline's, or empty if that is undefined. */
    OptionalDouble ratio() {
        return ours.isPresent() && theirs.isPresent() && theirs.get().median() != 0
                ? OptionalDouble.of(ours.get().median() / theirs.get().median())
                : OptionalDouble.empty();
    }

    Verdict verdict() {
        OptionalDouble ratio = ratio();
        if (ratio.isEmpty()) {
            return Verdict.UNKNOWN;
        }
        boolean several = ours.get().count() > 1 && theirs.get().count() > 1;
        if (Math.abs(ratio.getAsDouble() - 1) < NEAR || (several && ours.get().overlaps(theirs.get()))) {
            return Verdict.NO_DIFFERENCE;
        }
        return ratio.getAsDouble() > 1 == (metric.better() == ReportedMetric.Better.HIGHER)
                ? Verdict.BETTER
                : Verdict.WORSE;
    }

    String ratioText() {
        return ratio().isEmpty() ? "" : String.format(Locale.ROOT, "%.2f", ratio().getAsDouble());
    }
}
