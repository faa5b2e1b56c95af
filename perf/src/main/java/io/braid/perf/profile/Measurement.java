package io.braid.perf.profile;

import io.braid.perf.measure.ResultLine;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The CPU breakdown of one workload in one round. Effectively immutable.
 *
 * @param broker braid or kafka
 * @param warm whether the nodes were warmed up
 * @param round the round, starting at 1
 * @param bytes the total size of the record values
 * @param seconds the duration of the workload, excluding topic deletion
 */
record Measurement(
        String broker, Load load, boolean warm, int round, long bytes, double seconds, SamplingWindow.Used used) {
    private static final int PLACES = 8;
    private static final double MB = 1e6;
    private static final double GB = 1e9;

    /** Returns the broker CPU seconds per GB for one part. */
    double perGb(Part part) {
        return perGb(used.account().seconds(part));
    }

    double perGb(double cpuSeconds) {
        return cpuSeconds * GB / bytes;
    }

    double mbPerS() {
        return bytes / MB / seconds;
    }

    ResultLine line() {
        CpuBreakdown account = used.account();
        ResultLine line = new ResultLine("account")
                .put("broker", broker)
                .put("load", load.text())
                .put("nodes", load.nodes())
                .put("state", warm ? "warm" : "fresh")
                .put("round", round)
                .put("bytes", bytes)
                .put("seconds", seconds)
                .put("mbPerS", mbPerS())
                .put("parts", Stream.of(Part.values()).map(Part::text).toList())
                .put(
                        "partSecondsPerGb",
                        Stream.of(Part.values()).map(this::perGb).toList());
        used.usage().putInto(line, bytes / TopicWorkload.RECORD_BYTES, bytes);
        new TreeMap<>(used.counters().counts()).forEach((name, count) -> line.put(name + "PerMb", count * MB / bytes));
        List<Ranking.Share> rest = account.top(Part.REST, PLACES);
        return line.put("userSecondsPerGb", perGb(account.userSeconds))
                .put("kernelSecondsPerGb", perGb(account.kernelSeconds))
                .put("coldSecondsPerGb", perGb(account.coldSeconds))
                .put("kernelThreadSecondsPerGb", perGb(used.kernelThreadSeconds()))
                .put("minorFaultsPerMb", account.minorFaults * MB / bytes)
                .put("samples", account.samples)
                .put("restPlaces", rest.stream().map(Ranking.Share::name).toList())
                .put(
                        "restPlaceSecondsPerGb",
                        rest.stream().map(place -> perGb(place.weight())).toList());
    }
}
