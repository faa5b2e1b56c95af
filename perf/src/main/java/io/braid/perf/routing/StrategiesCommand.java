package io.braid.perf.routing;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.Directories;
import io.braid.perf.routing.StrategyClient.Load;
import io.braid.perf.routing.StrategyFigures.Quiet;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code braid perf routing strategies}. Exits with 1 if a record fails. */
@Command(
        name = "strategies",
        mixinStandardHelpOptions = true,
        description = {
            "Compare three routing strategies: direct with metadata refresh on errors, direct with the"
                    + " metadata watch, and through a gateway.",
            "Starts three brokers and a controller. Prints one JSON line per strategy to standard output"
                    + " and a table to standard error."
        })
final class StrategiesCommand implements Callable<Integer> {
    @Option(
            names = "--only",
            paramLabel = "direct|watch|gateway,...",
            split = ",",
            defaultValue = "direct,watch,gateway",
            description = "Strategies to run, in order (default: ${DEFAULT-VALUE}).")
    private List<String> only = new ArrayList<>();

    @Option(
            names = "--seconds",
            defaultValue = "4",
            description = "Duration of each measurement on the healthy cluster (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--turns",
            defaultValue = "5",
            description =
                    "Measurements per strategy on the healthy cluster, after one warm-up (default: ${DEFAULT-VALUE}).")
    private int turns;

    @Option(
            names = "--partitions",
            defaultValue = "12",
            description = "Partitions of the topic (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(
            names = "--rate",
            defaultValue = "500",
            description = "Records per second in the latency measurements (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(names = "--size", defaultValue = "1024", description = "Value size in bytes (default: ${DEFAULT-VALUE}).")
    private int size;

    @Option(names = "--heap", defaultValue = "512m", description = "Heap size per node (default: ${DEFAULT-VALUE}).")
    private String heap;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException, TimeoutException {
        if (seconds < 1 || turns < 1 || partitions < 1 || rate < 1 || size < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--seconds, --turns, --partitions, --rate and --size must be at least 1");
        }
        List<Strategy> chosen = only.stream().map(this::strategy).toList();
        PrintWriter err = spec.commandLine().getErr();
        Path directory = Files.createTempDirectory("braid-strategies-");
        List<StrategyFigures> results = new ArrayList<>();
        try (RoutingCluster cluster = RoutingCluster.withControllerApart(directory, heap, partitions)) {
            err.println("strategies: starting three brokers and a controller");
            err.flush();
            cluster.start();
            cluster.prefer(TroubleRun.VICTIM - 1);
            cluster.electAll();
            err.println("strategies: healthy cluster");
            err.flush();
            Load load = new Load(partitions, rate, size);
            Map<Strategy, Quiet> quiet = new QuietTurns(cluster, load, seconds, turns).measure(chosen);
            for (Strategy strategy : chosen) {
                err.println("strategies: " + strategy.text() + ", with node failures");
                err.flush();
                StrategyFigures figures = new StrategyFigures(
                        strategy, quiet.get(strategy), new TroubleRun(cluster, strategy, load).run());
                results.add(figures);
                figures.put(new ResultLine("strategies")
                                .put("broker", "braid")
                                .put("client", "braid")
                                .put("partitions", partitions)
                                .put("rate", rate)
                                .put("size", size))
                        .print(spec.commandLine().getOut());
            }
        } finally {
            Directories.remove(directory);
        }
        err.println(StrategyFigures.tableHead());
        results.forEach(result -> err.println(result.tableRow()));
        err.flush();
        return results.stream().allMatch(StrategyFigures::good) ? 0 : 1;
    }

    private Strategy strategy(String text) {
        for (Strategy strategy : Strategy.values()) {
            if (strategy.text().equals(text)) {
                return strategy;
            }
        }
        throw new ParameterException(
                spec.commandLine(), "unknown strategy '" + text + "'; use direct, watch or gateway");
    }
}
