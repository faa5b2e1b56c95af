package io.braid.perf.report;

import io.braid.perf.measure.ReportedMetric;
import io.braid.perf.measure.Results;
import io.braid.perf.measure.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Predicate;

/**
 * One metric of one benchmark case, for the candidate (such as Braid) and the baseline (such as Apache Kafka).
 * Immutable.
 *
 * @param name the name of the case
 * @param ours the candidate's sample, if measured
 * @param theirs the baseline's sample, if measured
 * @param roundRatios the ratio within each round that measured both
 */
record Comparison(
        String name, ReportedMetric metric, Optional<Sample> ours, Optional<Sample> theirs, List<Double> roundRatios) {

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
        Results.group(Results.where(results, Result::isMeasurement), Result::caseName)
                .forEach((name, lines) -> {
                    for (ReportedMetric metric : ReportedMetric.of(lines.get(0).workload())) {
                        List<Double> ratios = new ArrayList<>();
                        for (List<Result> round :
                                Results.group(lines, Result::turn).values()) {
                            ratio(sample(round, ours, metric), sample(round, theirs, metric))
                                    .ifPresent(ratios::add);
                        }
                        all.add(new Comparison(
                                name, metric, sample(lines, ours, metric), sample(lines, theirs, metric), ratios));
                    }
                });
        return Results.where(all, one -> one.ours.isPresent() || one.theirs.isPresent());
    }

    private static Optional<Sample> sample(List<Result> lines, Predicate<Result> which, ReportedMetric metric) {
        return metric.sample(Results.where(lines, which));
    }

    /** Returns the candidate's median divided by the baseline's, or empty if that is undefined. */
    OptionalDouble ratio() {
        return ratio(ours, theirs);
    }

    private static OptionalDouble ratio(Optional<Sample> ours, Optional<Sample> theirs) {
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
        if (isTie() || (several && ours.get().overlaps(theirs.get()))) {
            return Verdict.NO_DIFFERENCE;
        }
        return isBetter(ratio.getAsDouble()) ? Verdict.BETTER : Verdict.WORSE;
    }

    /** Returns whether the medians differ by less than 5%. */
    boolean isTie() {
        return ratio().stream().anyMatch(ratio -> Math.abs(ratio - 1) < NEAR);
    }

    private boolean isBetter(double ratio) {
        return metric.higherIsBetter() ? ratio > 1 : ratio < 1;
    }

    /** Returns whether the baseline has the better median, however small the difference is. */
    boolean baselineWins() {
        return ratio().stream().anyMatch(ratio -> ratio != 1 && !isBetter(ratio));
    }

    /** Formats the number of rounds in which the candidate was better. */
    String roundsText() {
        return roundRatios.isEmpty()
                ? ""
                : roundRatios.stream().filter(this::isBetter).count() + " of " + roundRatios.size();
    }

    String ratioText() {
        return ratio().isEmpty() ? "" : Sample.number(ratio().getAsDouble());
    }
}
