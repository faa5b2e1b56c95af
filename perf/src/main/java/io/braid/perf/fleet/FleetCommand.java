package io.braid.perf.fleet;

import io.braid.perf.measure.BrokerName;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SecurityOptions;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.FailureDiagnosis;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeLimits;
import io.braid.perf.nodes.TimeLimit.StepFailed;
import io.braid.perf.plot.Plot;
import io.braid.perf.plot.PlotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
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
public final class FleetCommand extends PerfCommand {
    private static final String RESULTS = "raw.jsonl";
    private static final int MAX_SIZE = 1_000_000_000;

    @Parameters(
            paramLabel = "SCENARIO",
            description = "Scenarios, in order. Without any, only redraws the plots in --out.")
    private List<Scenario> scenarios = List.of();

    @Option(
            names = "--sizes",
            paramLabel = "N,...",
            split = ",",
            defaultValue = "1000,10000,100000,1000000,10000000",
            description = "Partition counts. After a failure, larger ones are skipped.")
    private List<Integer> sizes;

    @Mixin
    private FleetOptions options = new FleetOptions();

    @Option(names = "--nodes", paramLabel = "N", description = "Nodes to start (default: one per replica).")
    private Optional<Integer> nodes = Optional.empty();

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size per node.")
    private String heap = "1g";

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Configuration of Braid's nodes; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--beside-kafka",
            paramLabel = "DIR",
            description = "Also run Apache Kafka, from this distribution or jar directory; perf/compare.sh --fetch"
                    + " prints one.")
    private Optional<Path> kafkaHome = Optional.empty();

    @Option(names = "--only-kafka", description = "With --beside-kafka, skip Braid.")
    private boolean onlyKafka;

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
    public Integer call() throws Exception {
        List<List<Scenario>> clusters = Scenario.byCluster(scenarios);
        validate(clusters);
        if (out.isPresent()) {
            Files.createDirectories(out.get());
        }
        boolean passed = onlyKafka || runAll(clusters, false);
        if (kafkaHome.isPresent()) {
            runAll(clusters, true);
        }
        if (out.isPresent()) {
            plot(out.get());
        }
        return passed ? 0 : 1;
    }

    private void validate(List<List<Scenario>> clusters) {
        options.problem().ifPresent(problem -> require(false, problem));
        require(
                !scenarios.isEmpty()
                        || out.filter(directory -> Files.exists(directory.resolve(RESULTS)))
                                .isPresent(),
                "name at least one scenario, or pass --out with earlier results");
        require(
                sizes.stream().allMatch(size -> size >= 1 && size <= MAX_SIZE),
                "--sizes must be from 1 to " + MAX_SIZE);
        require(heap.matches("\\d+[mMgG]"), "--heap must be a size such as 512m or 2g");
        require(!onlyKafka || kafkaHome.isPresent(), "--only-kafka requires --beside-kafka");
        require(kafkaHome.map(Files::isDirectory).orElse(true), "--beside-kafka must be a directory");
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

    /** Returns whether all scenarios passed. */
    private boolean runAll(List<List<Scenario>> clusters, boolean kafka) throws Exception {
        boolean passed = true;
        for (List<Scenario> cluster : clusters) {
            for (int size : sizes.stream().sorted().toList()) {
                if (!(bootstrap.isPresent()
                        ? runOnRunningCluster(cluster, size)
                        : runOnNewNodes(cluster, size, kafka))) {
                    passed = false;
                    break;
                }
            }
        }
        return passed;
    }

    private boolean runOnRunningCluster(List<Scenario> cluster, int size) throws Exception {
        Brokers brokers = security.brokers(bootstrap.orElseThrow());
        boolean kafka;
        try (Admin admin = brokers.admin()) {
            kafka = BrokerName.of(admin, brokers).equals("kafka");
        }
        String prefix = "fleet-" + Long.toString(System.currentTimeMillis(), 36);
        LoadTopics topics = options.topics(cluster.get(0), prefix, size, kafka);
        return run(cluster, topics, new FleetRun.Target(brokers, kafka, Optional.empty()));
    }

    private boolean runOnNewNodes(List<Scenario> cluster, int size, boolean kafka) throws Exception {
        String name = broker(kafka) + "-" + cluster.get(0) + "-" + size;
        Path directory = data.isPresent()
                ? Files.createTempDirectory(Files.createDirectories(data.get().toAbsolutePath()), name + "-")
                : Files.createTempDirectory("braid-fleet-");
        FleetNodes started = nodes(cluster.get(0), directory, kafka);
        LocalCluster local = started.cluster();
        Thread cleanup = new Thread(() -> discard(local, directory));
        Runtime.getRuntime().addShutdownHook(cleanup);
        try {
            LoadTopics topics = options.topics(cluster.get(0), "fleet", size, kafka);
            boolean passed = run(cluster, topics, new FleetRun.Target(local.brokers(), kafka, Optional.of(started)));
            for (int node = 1; !passed && out.isPresent() && node <= local.size(); node++) {
                Path copy = out.get().resolve(name + "-" + local.log(node).getFileName());
                Files.copy(local.log(node), copy, StandardCopyOption.REPLACE_EXISTING);
            }
            return passed;
        } finally {
            Runtime.getRuntime().removeShutdownHook(cleanup);
            discard(local, directory);
        }
    }

    private FleetNodes nodes(Scenario first, Path directory, boolean kafka) throws IOException, InterruptedException {
        int replicas = options.replicas(first);
        int count = nodes.orElse(replicas);
        Map<String, String> all = new HashMap<>(Map.of(
                "default.replication.factor", Integer.toString(replicas),
                "min.insync.replicas", Integer.toString(Math.max(1, replicas - 1))));
        if (kafka) {
            all.put("log.index.size.max.bytes", "65536"); // Otherwise each partition has two index files of 10 MB.
            return FleetNodes.of(
                    new KafkaNodes.Setup(kafkaHome.orElseThrow(), directory, count, heap, all), options.limit());
        }
        BraidNodes.createClassDataArchive();
        all.putAll(settings);
        return FleetNodes.of(new BraidNodes.Setup(BraidNodes.command(), directory, count, heap, all), options.limit());
    }

    private void discard(LocalCluster local, Path directory) {
        local.close();
        try {
            if (data.isEmpty()) {
                Directories.remove(directory);
            }
        } catch (IOException e) {
            log("cannot delete " + directory + ": " + e);
        }
    }

    /** Runs the scenarios of one cluster until one fails, and returns whether all passed. */
    private boolean run(List<Scenario> cluster, LoadTopics topics, FleetRun.Target target) throws Exception {
        Scenario first = cluster.get(0);
        Optional<LocalCluster> local = target.nodes().map(FleetNodes::cluster);
        String prefix = "fleet: " + broker(target.kafka()) + " " + first + " " + topics.partitions();
        // Counting descriptors and memory maps would disturb the later measurements.
        AtomicBoolean filling = new AtomicBoolean(local.isPresent());
        try (NodeLimits limits =
                        new NodeLimits(() -> filling.get() ? local.orElseThrow().pid(1) : -1);
                Steps steps = new Steps(
                        err(),
                        prefix,
                        options.limit(),
                        () -> local.isPresent()
                                && !local.get().unexpectedExits().isEmpty());
                FleetRun run = new FleetRun(target, first, topics, options, steps)) {
            for (Scenario scenario : cluster) {
                ResultLine line = line(scenario, first, topics, target);
                try {
                    if (scenario.fills()) {
                        if (local.isPresent()) {
                            steps.run("starting the nodes", 0, target.nodes().orElseThrow()::startAll);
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
                    report(line.put("stopped", failure.reason())
                            .put("stoppedAt", steps.progress().get())
                            .put("logLines", failure.logLines()));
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
                .put("broker", broker(target.kafka()))
                .put("scenario", scenario.toString())
                .put("filledBy", first.toString())
                .put("partitions", topics.partitions())
                .put("topics", topics.topics())
                .put("replicas", topics.replicas())
                .put("producers", options.producers(first))
                .put("recordBytes", options.recordBytes)
                .put("configs", pairs(options.configs(first)));
        options.idleTopics.ifPresent(count -> line.put("idleTopics", (long) count * topics.topics()));
        target.nodes().ifPresent(started -> line.put("nodes", started.cluster().size())
                .put("heap", heap)
                .put("settings", pairs(target.kafka() ? Map.of() : settings)));
        return line;
    }

    private static List<String> pairs(Map<String, String> map) {
        return map.entrySet().stream().map(Object::toString).toList();
    }

    private static String broker(boolean kafka) {
        return kafka ? "kafka" : "braid";
    }

    private void report(ResultLine line) throws IOException {
        print(line);
        if (out.isPresent()) {
            Files.writeString(
                    out.get().resolve(RESULTS),
                    line.text() + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }

    private void plot(Path directory) throws IOException {
        List<Map<String, Object>> lines = Files.readAllLines(directory.resolve(RESULTS)).stream()
                .filter(line -> !line.isBlank())
                .map(ResultLine::parse)
                .toList();
        for (Plot plot : new FleetPlots(lines).plots()) {
            PlotFiles.write(plot, directory);
        }
        log("results and plots are in " + directory);
    }
}
