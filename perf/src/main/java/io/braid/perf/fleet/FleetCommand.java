package io.braid.perf.fleet;

import io.braid.perf.measure.BrokerName;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import io.braid.perf.measure.SecurityOptions;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.nodes.FailureDiagnosis;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeLimits;
import io.braid.perf.nodes.Steps;
import io.braid.perf.nodes.Steps.StepFailed;
import io.braid.perf.nodes.SweepBenchmark;
import io.braid.perf.nodes.Testbed;
import io.braid.perf.plot.Plot;
import io.braid.perf.plot.PlotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code braid perf fleet}: runs scenarios at several partition counts, and plots the results. */
@Command(
        name = "fleet",
        description = {
            "Measure heap, CPU, latency, disk use and restart time with up to millions of partitions in use."
                    + " Prints one JSON line per scenario and size. Exits with 1 if Braid fails a scenario.",
            "",
            "These scenarios start new nodes and write a record to every partition:",
            "  partitions  nothing else",
            "  producers   once from each producer",
            "  groups      then each group commits an offset for every partition",
            "  topics      each is a topic, created by that write and read through a view",
            "              or by --read-group",
            "  retention   then like append, with retention.ms=60000, segment.ms=1000",
            "  compaction  then like append, with cleanup.policy=compact",
            "  soak        like retention, while one node is killed and one is replaced",
            "This one starts new nodes and writes no records:",
            "  failover    one group commits an offset for every partition; then times its",
            "              recovery from a kill -9 of its coordinator",
            "These use the nodes of the previous scenario, or else run partitions first:",
            "  append      writes to random partitions; follows partitions or topics only",
            "  idle        measures CPU without clients",
            "  restart     kills all nodes with kill -9, and times their recovery",
            "  verify      reads back all records",
            ""
        })
public final class FleetCommand extends SweepBenchmark {
    private static final String RESULTS = "raw.jsonl";

    @Parameters(
            paramLabel = "SCENARIO",
            description = "Scenarios, in order. Without any, only redraws the plots in --out.")
    private List<Scenario> scenarios = List.of();

    @Mixin
    private FleetOptions options = new FleetOptions();

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes to start (default: one per replica).")
    private Optional<Integer> nodes = Optional.empty();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Append the results to DIR/raw.jsonl, plot that file, and save the logs of failed runs.")
    private Optional<Path> out = Optional.empty();

    @Option(names = "--data", paramLabel = "DIR", description = "Keep the nodes' data and logs under this directory.")
    private Optional<Path> data = Optional.empty();

    @Option(
            names = "--bootstrap",
            paramLabel = "HOST:PORT,...",
            description = "Load a running cluster instead of starting nodes, and measure only the client's side.")
    private Optional<String> bootstrap = Optional.empty();

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Override
    protected void run() throws Exception {
        List<ClientKind> systems = systems();
        List<List<Scenario>> clusters = Scenario.byCluster(scenarios);
        validate(clusters);
        if (out.isPresent()) {
            Files.createDirectories(out.get());
        }
        for (ClientKind system : systems) {
            for (List<Scenario> cluster : clusters) {
                check(runSizes(cluster, system) || system == ClientKind.KAFKA);
            }
        }
        if (out.isPresent()) {
            plot(out.get());
        }
    }

    private void validate(List<List<Scenario>> clusters) {
        require(
                options.configs.getOrDefault("retention.ms", "0").matches("-1|\\d{1,18}"),
                "retention.ms must be -1 or a number of milliseconds");
        require(
                !scenarios.isEmpty()
                        || out.filter(directory -> Files.exists(directory.resolve(RESULTS)))
                                .isPresent(),
                "name at least one scenario, or pass --out with earlier results");

        for (List<Scenario> cluster : clusters) {
            require(
                    options.idleTopics.isEmpty() || (cluster.get(0) == Scenario.TOPICS && bootstrap.isEmpty()),
                    "--idle-topics requires the topics scenario, without --bootstrap");
            int replicas = options.replicas(cluster.get(0));
            require(nodes.orElse(replicas) >= replicas, "--nodes must be at least " + replicas + ", the replica count");
            require(cluster.get(0) != Scenario.SOAK || replicas >= 3, "soak requires at least three replicas");
            require(
                    cluster.get(0) != Scenario.FAILOVER
                            || (replicas >= 3 && bootstrap.isEmpty() && options.readGroup.isEmpty()),
                    "failover requires at least three replicas, without --bootstrap and --read-group");
        }
        if (bootstrap.isPresent()) {
            require(bootstrap.get().matches("[^,]+:\\d{1,5}(,[^,]+:\\d{1,5})*"), "--bootstrap must be HOST:PORT,...");
            require(
                    kafkaHome.isEmpty()
                            && scenarios.stream()
                                    .noneMatch(List.of(Scenario.SOAK, Scenario.IDLE, Scenario.RESTART)::contains),
                    "soak, idle, restart and --beside-kafka need their own nodes; remove --bootstrap");
        }
    }

    /** Returns whether the scenarios passed at all sizes. */
    private boolean runSizes(List<Scenario> cluster, ClientKind system) throws Exception {
        for (int size : sizes.stream().sorted().toList()) {
            if (!(bootstrap.isPresent() ? runOnRunningCluster(cluster, size) : runOnNewNodes(cluster, size, system))) {
                return false;
            }
        }
        return true;
    }

    private boolean runOnRunningCluster(List<Scenario> cluster, int size) throws Exception {
        Brokers brokers = security.brokers(bootstrap.orElseThrow());
        ClientKind system;
        try (Admin admin = brokers.admin()) {
            system = ClientKind.parse(BrokerName.of(admin, brokers));
        }
        String prefix = "fleet-" + Long.toString(System.currentTimeMillis(), 36);
        return runScenarios(cluster, prefix, size, new FleetRun.Target(brokers, system, Optional.empty()));
    }

    private boolean runOnNewNodes(List<Scenario> cluster, int size, ClientKind system) throws Exception {
        String name = system.text() + "-" + cluster.get(0) + "-" + size;
        Path directory = data.isPresent()
                ? Files.createTempDirectory(Files.createDirectories(data.get().toAbsolutePath()), name + "-")
                : newDirectory();
        int replicas = options.replicas(cluster.get(0));
        Map<String, String> defaults = Map.of(
                "default.replication.factor",
                Integer.toString(replicas),
                "min.insync.replicas",
                Integer.toString(Math.max(1, replicas - 1)));
        try (Testbed local =
                newNodes(system, directory, nodes.orElse(replicas), defaults).keepData(data.isPresent())) {
            var started = new FleetNodes(local, system, options.limit());
            boolean passed = runScenarios(
                    cluster, "fleet", size, new FleetRun.Target(local.brokers(), system, Optional.of(started)));
            for (int node = 1; !passed && out.isPresent() && node <= local.size(); node++) {
                Path copy = out.get().resolve(name + "-" + local.log(node).getFileName());
                Files.copy(local.log(node), copy, StandardCopyOption.REPLACE_EXISTING);
            }
            return passed;
        }
    }

    /** Runs the scenarios of one cluster until one fails, and returns whether all passed. */
    private boolean runScenarios(List<Scenario> cluster, String prefix, int size, FleetRun.Target target)
            throws Exception {
        Scenario first = cluster.get(0);
        LoadTopics topics = options.topics(first, prefix, size, target.system());
        Optional<LocalCluster> local = target.nodes().map(FleetNodes::cluster);
        Steps steps = new Steps(
                message -> log(target.system().text() + " " + first + " " + size + ": " + message),
                options.limit().plus(Steps.GRACE),
                () -> local.isPresent() && !local.get().unexpectedExits().isEmpty());
        // Counting descriptors and memory maps would disturb the later measurements.
        AtomicBoolean filling = new AtomicBoolean(local.isPresent());
        try (NodeLimits limits =
                        new NodeLimits(() -> filling.get() ? local.orElseThrow().pid(1) : -1);
                FleetRun run = new FleetRun(target, first, topics, options, steps)) {
            for (Scenario scenario : cluster) {
                ResultLine line = line(scenario, first, topics, target);
                try {
                    if (scenario.fills()) {
                        if (local.isPresent()) {
                            steps.run("starting the nodes", target.nodes().orElseThrow()::startAll);
                        }
                        run.fill(line);
                        filling.set(false);
                    }
                    run.run(scenario, line);
                    report(line);
                } catch (StepFailed e) {
                    filling.set(local.isPresent());
                    FailureDiagnosis failure = local.isPresent()
                            ? FailureDiagnosis.of(e, local.get(), limits)
                            : new FailureDiagnosis(e.step() + " failed: " + e.getMessage(), List.of());
                    steps.log("stopped, skipping larger sizes: " + failure.reason());
                    report(failure.putInto(line)
                            .put("stoppedAt", steps.progress().get()));
                    return false;
                }
            }
            if (local.isEmpty()) {
                run.deleteTopics();
            }
            return true;
        }
    }

    private ResultLine line(Scenario scenario, Scenario first, LoadTopics topics, FleetRun.Target target) {
        ResultLine line = new ResultLine("fleet")
                .put("broker", target.system().text())
                .put("scenario", scenario.toString())
                .put("filledBy", first.toString())
                .put("partitions", topics.partitions())
                .put("topics", topics.topics())
                .put("replicas", topics.replicas())
                .put("producers", options.producers(first))
                .put("recordBytes", options.recordBytes)
                .putPairs("configs", options.configs(first));
        options.idleTopics.ifPresent(count -> line.put("idleTopics", (long) count * topics.topics()));
        if (target.nodes().isPresent()) {
            putNodes(line.put("nodes", target.nodes().get().cluster().size()), target.system());
        }
        return line;
    }

    private void report(ResultLine line) throws IOException {
        print(line);
        if (out.isPresent()) {
            Results.append(out.get().resolve(RESULTS), List.of(line));
        }
    }

    private void plot(Path directory) throws IOException {
        for (Plot plot : new FleetPlots(Results.read(directory.resolve(RESULTS))).plots()) {
            PlotFiles.write(plot, directory);
        }
        log("results and plots are in " + directory);
    }
}
