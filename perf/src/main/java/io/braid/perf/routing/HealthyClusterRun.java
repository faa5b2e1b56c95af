package io.braid.perf.routing;

import io.braid.perf.measure.Sample;
import io.braid.perf.routing.RoutingClient.Load;
import io.braid.perf.routing.StrategyResult.Quiet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures the routing strategies on a healthy cluster. It alternates between them over several rounds, because JIT
 * compilation continues for minutes and would favor the one measured last. Used by one thread; blocks.
 */
final class HealthyClusterRun {
    private final RoutingCluster cluster;
    private final Load load;
    private final int seconds;
    private final int turns;

    /**
     * @param seconds the duration of each measurement, once with large batches and once with single records
     * @param turns the number of rounds, each of which measures every strategy
     */
    HealthyClusterRun(RoutingCluster cluster, Load load, int seconds, int turns) {
        this.cluster = cluster;
        this.load = load;
        this.seconds = seconds;
        this.turns = turns;
    }

    /** Returns the medians of all rounds except the first, which is a warm-up. */
    Map<RoutingMode, Quiet> measure(List<RoutingMode> strategies) throws IOException, InterruptedException {
        Map<RoutingMode, List<Quiet>> all = new EnumMap<>(RoutingMode.class);
        for (int turn = 0; turn <= turns; turn++) {
            for (RoutingMode strategy : strategies) {
                Quiet quiet = once(strategy);
                if (turn > 0) {
                    all.computeIfAbsent(strategy, s -> new ArrayList<>()).add(quiet);
                }
            }
        }
        Map<RoutingMode, Quiet> medians = new EnumMap<>(RoutingMode.class);
        all.forEach((strategy, measured) -> medians.put(strategy, median(measured)));
        return medians;
    }

    private Quiet once(RoutingMode strategy) throws IOException, InterruptedException {
        double mbPerS;
        try (RoutingClient client = RoutingClient.bulk(cluster, strategy, load)) {
            mbPerS = client.mbPerS(seconds);
        }
        try (RoutingClient client = RoutingClient.steady(cluster, strategy, load)) {
            client.during(() -> TimeUnit.SECONDS.sleep(1)); // Connect, and let the brokers finish the bulk load.
            double cpuBefore = cluster.cpuSeconds();
            double[] ms = client.during(() -> TimeUnit.SECONDS.sleep(seconds)).ascendingMs();
            double cpuMicros = (cluster.cpuSeconds() - cpuBefore) * 1e6 / Math.max(1, ms.length);
            return new Quiet(
                    RoutingComparison.percentile(ms, 50), RoutingComparison.percentile(ms, 99), cpuMicros, mbPerS);
        }
    }

    static Quiet median(List<Quiet> measured) {
        return new Quiet(
                Sample.of(measured, Quiet::p50Ms).median(),
                Sample.of(measured, Quiet::p99Ms).median(),
                Sample.of(measured, Quiet::cpuMicros).median(),
                Sample.of(measured, Quiet::mbPerS).median());
    }
}
