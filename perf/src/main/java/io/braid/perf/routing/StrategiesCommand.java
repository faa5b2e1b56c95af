package io.braid.perf.routing;

import io.braid.perf.routing.RoutingClient.Load;
import io.braid.perf.routing.StrategyResult.Quiet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf routing strategies}. Exits with 1 if a record fails. */
@Command(
        name = "strategies",
        description = {
            "Compare three routing strategies: direct with metadata refresh on errors, direct with the"
                    + " metadata watch, and through a gateway.",
            "Starts three brokers and a controller. Prints one JSON line per strategy to standard output"
                    + " and a table to standard error."
        })
final class StrategiesCommand extends RoutingExperiment {
    @Option(
            names = "--only",
            paramLabel = "direct|watch|gateway,...",
            split = ",",
            defaultValue = "direct,watch,gateway",
            description = "Strategies to run, in order.")
    private List<String> only = new ArrayList<>();

    @Option(names = "--seconds", description = "Duration of each measurement on the healthy cluster.")
    private int seconds = 4;

    @Option(names = "--turns", description = "Measurements per strategy on the healthy cluster, after one warm-up.")
    private int turns = 5;

    @Option(names = "--rate", description = "Records per second in the latency measurements.")
    private int rate = 500;

    @Override
    boolean run(Path directory) throws IOException, InterruptedException {
        require(
                seconds >= 1 && turns >= 1 && partitions >= 1 && rate >= 1 && size >= 1,
                "--seconds, --turns, --partitions, --rate and --size must be at least 1");
        List<RoutingMode> chosen = only.stream()
                .map(name -> choose(
                        name,
                        RoutingMode::strategy,
                        List.of(RoutingMode.ERROR, RoutingMode.WATCH, RoutingMode.GATEWAY)))
                .toList();
        List<StrategyResult> results = new ArrayList<>();
        try (RoutingCluster cluster = RoutingCluster.withSeparateController(directory, heap, partitions)) {
            log("starting three brokers and a controller");
            cluster.start();
            cluster.prefer(FailureRun.VICTIM - 1);
            cluster.electAll();
            log("healthy cluster");
            Load load = new Load(partitions, rate, size);
            Map<RoutingMode, Quiet> quiet = new HealthyClusterRun(cluster, load, seconds, turns).measure(chosen);
            for (RoutingMode strategy : chosen) {
                log("" + strategy.strategy() + ", with node failures");
                StrategyResult figures = new StrategyResult(
                        strategy, quiet.get(strategy), new FailureRun(cluster, strategy, load).run());
                results.add(figures);
                print(figures.put(line(load)));
            }
        }
        err().println(StrategyResult.tableHead());
        results.forEach(result -> err().println(result.tableRow()));
        return results.stream().allMatch(StrategyResult::good);
    }
}
