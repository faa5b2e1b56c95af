package io.braid.simulation.scale;

import io.braid.protocol.json.Json;
import io.braid.simulation.scale.ScaleRun.CostsFrom;
import io.braid.simulation.scale.ScaleRun.Plan;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code braid simulate scale}: runs the full cluster size, then series of smaller sizes that each vary one dimension.
 */
@Command(
        name = "scale",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Simulates the metadata of a large cluster in one process, and measures its size, the cost of"
                + " events and their propagation to brokers and clients. Prints one JSON line per result.")
public final class ScaleCommand implements Callable<Integer> {
    @Option(
            names = "--brokers",
            defaultValue = "1000",
            description = "Number of brokers at full size (default: ${DEFAULT-VALUE}).")
    private int brokers;

    @Option(names = "--racks", defaultValue = "10", description = "Racks (default: ${DEFAULT-VALUE}).")
    private int racks;

    @Option(
            names = "--partitions",
            defaultValue = "100000000",
            description = "Total number of partitions (default: ${DEFAULT-VALUE}).")
    private long partitions;

    @Option(names = "--topics", defaultValue = "200000", description = "Topics (default: ${DEFAULT-VALUE}).")
    private int topics;

    @Option(names = "--shards", defaultValue = "64000", description = "Shards (default: ${DEFAULT-VALUE}).")
    private int shards;

    @Option(names = "--clients", defaultValue = "10000", description = "Clients (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(
            names = "--topics-per-client",
            defaultValue = "10",
            description = "Number of topics that each client watches (default: ${DEFAULT-VALUE}).")
    private int topicsPerClient;

    @Option(names = "--seed", defaultValue = "1", description = "Random seed (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--fan-out",
            split = ",",
            defaultValue = "2,4,8",
            description = "Gossip fan-outs to compare (default: ${DEFAULT-VALUE}).")
    private List<Integer> fanOuts;

    @Option(
            names = "--costs",
            defaultValue = "MEASURED",
            description = "Source of CPU costs: MEASURED in this run, or STATED constants, with which a seed always"
                    + " gives the same delays (default: ${DEFAULT-VALUE}).")
    private CostsFrom costs;

    @Option(names = "--no-series", description = "Runs only the full size.")
    private boolean fullOnly;

    @Option(names = "--balance", description = "Instead runs the balancer on a skewed load until it rests.")
    private boolean balance;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "Writes the result lines, a report and plots to this directory.")
    private Path report;

    @Spec
    private CommandSpec spec;

    /** Returns 0, or throws if an image or routing table is incorrect. */
    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        List<Map<String, Object>> lines = new ArrayList<>();
        Consumer<Map<String, Object>> printed = line -> {
            lines.add(line);
            out.println(Json.of(line));
            out.flush();
        };
        ClusterSize full = new ClusterSize(brokers, racks, topics, partitions, shards, clients, topicsPerClient);
        if (balance) {
            if (report != null) {
                throw new ParameterException(spec.commandLine(), "--balance cannot be combined with --report");
            }
            printed.accept(new BalanceRun(full, seed).run());
            return 0;
        }
        new ScaleRun("full", full, fullPlan(), seed, printed).run();
        if (!fullOnly) {
            for (Series.Point point : Series.below(full)) {
                new ScaleRun(point.series(), point.size(), seriesPlan(), seed, printed).run();
            }
        }
        if (report != null) {
            new ScaleReport(lines).write(report);
        }
        return 0;
    }

    private Plan fullPlan() {
        return new Plan(
                costs,
                fanOuts,
                List.of(
                        Scenario.BROKER_LOSS,
                        Scenario.BROKER_RETURN,
                        Scenario.RACK_LOSS,
                        Scenario.BIG_TOPIC,
                        Scenario.MANY_TOPICS),
                List.of(Scenario.values()),
                true,
                true);
    }

    private Plan seriesPlan() {
        List<Scenario> losses = List.of(Scenario.BROKER_LOSS, Scenario.BIG_TOPIC);
        return new Plan(costs, List.of(4), losses, losses, true, true);
    }
}
