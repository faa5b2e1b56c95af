package io.braid.perf.compare;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import io.braid.perf.measure.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One metric of one workload, for this build and for a release. Immutable. */
record MetricChange(String workload, String field, Sample build, Sample release) {
    private static final String THROUGHPUT = "mbPerS";
    private static final List<String> AT_FULL_SPEED = List.of(THROUGHPUT, "cpuSecondsPerGb");
    private static final List<String> AT_A_RATE = List.of("p50Ms", "p99Ms", "cpuMicrosPerRecord");

    /** Returns the metrics of a workload that the result lines contain for both builds. */
    static List<MetricChange> of(String workload, List<ResultLine> results) {
        List<ResultLine> lines = Results.where(results, "case", workload);
        List<MetricChange> all = new ArrayList<>();
        for (String field : lines.stream().anyMatch(line -> line.has("rate")) ? AT_A_RATE : AT_FULL_SPEED) {
            Optional<Sample> build = sample(lines, Workload.BRAID, field);
            Optional<Sample> release = sample(lines, Workload.RELEASE, field);
            if (build.isPresent() && release.isPresent()) {
                all.add(new MetricChange(workload, field, build.get(), release.get()));
            }
        }
        return all;
    }

    private static Optional<Sample> sample(List<ResultLine> lines, String broker, String field) {
        return Sample.of(Results.values(Results.where(lines, "broker", broker), field));
    }

    double ratio() {
        return build.median() / release.median();
    }

    /** Returns whether every run is worse than every run of the release, and the median by more than the tolerance. */
    boolean regressed(double tolerancePercent) {
        double loss = field.equals(THROUGHPUT) ? 1 - ratio() : ratio() - 1;
        return 100 * loss > tolerancePercent && !build.overlaps(release);
    }
}
