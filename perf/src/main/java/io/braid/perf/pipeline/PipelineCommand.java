package io.braid.perf.pipeline;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PartitionReadiness;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.FailureDiagnosis;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.LogTail;
import io.braid.perf.nodes.NodeLimits;
import io.braid.perf.nodes.PerfProcess;
import io.braid.perf.nodes.TimeLimit;
import io.braid.perf.wire.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code braid perf pipeline}: starts new nodes and a new client process for each scenario, size and round. */
@Command(
        name = "pipeline",
        description = {
            "Measure the path from a producer to consumer groups with default settings, at several partition counts."
                    + " Exits with 1 unless every group on Braid receives every record.",
            "",
            "  steady     first record, latency, CPU and heap at a fixed rate",
            "  pattern    the same with a topic per partition, and a new topic's first record",
            "  rebalance  a member joins, leaves and restarts; every partition has an offset",
            "  failover   one of three nodes, a group's coordinator, is killed",
            "  backlog    new groups read a backlog, directly and through a view",
            ""
        })
public final class PipelineCommand extends PerfCommand {
    private static final int MAX_SIZE = 10_000_000;
    private static final long RETRY_MS = 100;

    @Parameters(paramLabel = "SCENARIO", description = "Scenarios, in order (default: steady).")
    private List<Scenario> scenarios = List.of(Scenario.STEADY);

    @Option(
            names = "--sizes",
            paramLabel = "N,...",
            split = ",",
            defaultValue = "1000,10000,100000,1000000,10000000",
            description = "Partition counts. After a failure, larger ones are skipped.")
    private List<Integer> sizes;

    @Option(names = "--rounds", paramLabel = "N", description = "Runs per size.")
    private int rounds = 1;

    @Mixin
    private PipelineOptions options = new PipelineOptions();

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size per node.")
    private String heap = "1g";

    @Option(
            names = "--client-heap",
            paramLabel = "SIZE",
            description = "Heap size of the process that runs all clients.")
    private String clientHeap = "256m";

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Configuration of Braid's nodes; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--beside-kafka",
            paramLabel = "DIR",
            description = "Also run Apache Kafka with kafka-clients, from this distribution or jar directory;"
                    + " perf/compare.sh --fetch prints one.")
    private Optional<Path> kafkaHome = Optional.empty();

    @Option(names = "--only-kafka", description = "With --beside-kafka, skip Braid.")
    private boolean onlyKafka;

    @Override
    public Integer call() throws Exception {
        require(options.valid() && rounds > 0, "counts, rates and durations must be positive; only --warm-up may be 0");
        require(
                sizes.stream().allMatch(size -> size > options.members && size <= MAX_SIZE),
                "--sizes must be above --members, and at most " + MAX_SIZE);
        require(
                Stream.of(heap, clientHeap).allMatch(size -> size.matches("\\d+[mMgG]")),
                "--heap and --client-heap must be sizes such as 512m or 2g");
        require(!onlyKafka || kafkaHome.isPresent(), "--only-kafka requires --beside-kafka");
        require(kafkaHome.map(Files::isDirectory).orElse(true), "--beside-kafka must be a directory");
        if (!onlyKafka) {
            BraidNodes.createClassDataArchive();
        }
        boolean passed = true;
        for (Scenario scenario : scenarios) {
            passed &= onlyKafka || runSizes(ClientKind.BRAID, scenario);
            if (kafkaHome.isPresent()) {
                runSizes(ClientKind.KAFKA, scenario);
            }
        }
        return passed ? 0 : 1;
    }

    /** Returns whether every run passed. Each system runs with its own client library. */
    private boolean runSizes(ClientKind system, Scenario scenario) throws Exception {
        Summary summary = new Summary(system.text(), scenario);
        int failedSize = Integer.MAX_VALUE;
        for (int round = 1; round <= rounds; round++) {
            for (int size : new TreeSet<>(sizes).headSet(failedSize)) {
                log(system.text() + " " + scenario + " with " + size + " partitions, round " + round);
                Map<String, Object> result = runOnNewNodes(system, scenario, size);
                boolean good = !result.containsKey("stopped");
                print(new ResultLine("pipeline")
                        .put("broker", system.text())
                        .put("scenario", scenario.toString())
                        .put("partitions", size)
                        .put("round", round)
                        .put("options", options.arguments())
                        .put("heap", heap)
                        .put("clientHeap", clientHeap)
                        .put(
                                "settings",
                                system == ClientKind.BRAID
                                        ? settings.entrySet().stream()
                                                .map(Object::toString)
                                                .toList()
                                        : List.of())
                        .put("good", good)
                        .putAll(result));
                if (!good) {
                    failedSize = size;
                    break;
                }
                summary.add(size, result);
            }
        }
        summary.lines().forEach(this::print);
        return failedSize == Integer.MAX_VALUE;
    }

    private Map<String, Object> runOnNewNodes(ClientKind system, Scenario scenario, int size) throws Exception {
        Path directory = Files.createTempDirectory("braid-pipeline-");
        try (LocalCluster nodes = nodes(system, scenario.nodes(), directory).killOnExit();
                TimeLimit limit = new TimeLimit(
                        options.limitSeconds, () -> !nodes.unexpectedExits().isEmpty())) {
            List<String> arguments = new ArrayList<>(List.of(
                    "pipeline-clients",
                    scenario.toString(),
                    "--client=" + system,
                    "--bootstrap=" + nodes.bootstrap(),
                    "--partitions=" + size));
            arguments.addAll(options.arguments());
            // Counting descriptors and memory maps ends here, because it would disturb the measurements.
            try (NodeLimits limits = new NodeLimits(() -> nodes.pid(1))) {
                try {
                    arguments.addAll(
                            limit.within("preparing the cluster", () -> prepare(nodes, system, scenario, size)));
                } catch (TimeLimit.StepFailed e) {
                    FailureDiagnosis failure = FailureDiagnosis.of(e, nodes, limits);
                    return Map.of("stopped", failure.reason(), "logLines", failure.logLines());
                }
            }
            PerfProcess.Outcome outcome = new PerfProcess(BraidNodes.command(), clientHeap, err()).run(arguments);
            Map<String, Object> result = new LinkedHashMap<>();
            outcome.lines().forEach(result::putAll);
            if (!outcome.problem().isEmpty()) {
                result.put("stopped", outcome.problem());
                result.put("logLines", FailureDiagnosis.logLines(LogTail.of(nodes.log(1))));
            }
            return result;
        } finally {
            Directories.remove(directory);
        }
    }

    private LocalCluster nodes(ClientKind system, int count, Path directory) throws IOException, InterruptedException {
        if (system == ClientKind.KAFKA) {
            // Otherwise each partition has two index files of 10 MB.
            Map<String, String> smallIndexes = Map.of("log.index.size.max.bytes", "65536");
            return KafkaNodes.cluster(
                    new KafkaNodes.Setup(kafkaHome.orElseThrow(), directory, count, heap, smallIndexes));
        }
        Map<String, String> all = new HashMap<>(settings);
        all.putIfAbsent("max.topic.partitions", Integer.toString(MAX_SIZE));
        return BraidNodes.cluster(new BraidNodes.Setup(BraidNodes.command(), directory, count, heap, all));
    }

    /** Starts the nodes, creates the topics, and returns the client arguments that depend on the running nodes. */
    private static List<String> prepare(LocalCluster nodes, ClientKind system, Scenario scenario, int size)
            throws Exception {
        nodes.start();
        List<String> arguments = new ArrayList<>();
        nodes.pids().forEach(pid -> arguments.add("--pid=" + pid));
        LoadTopics topics = PipelineOptions.topics(system, scenario, size);
        try (Admin admin = nodes.brokers().admin()) {
            topics.create(admin);
            if (system == ClientKind.KAFKA) {
                PartitionReadiness.await(nodes.brokers(), topics);
            } else if (scenario == Scenario.BACKLOG) {
                AdminCalls.createView(admin, PipelineClientsCommand.VIEW, topics.prefix());
            }
            if (scenario == Scenario.FAILOVER) {
                arguments.addAll(chooseCoordinator(nodes, AdminCalls.activeController(admin)));
            }
        }
        return arguments;
    }

    /** Finds a group whose coordinator is not the active controller, so that every run loses the same roles. */
    private static List<String> chooseCoordinator(LocalCluster nodes, int controller)
            throws IOException, InterruptedException {
        try (Connection connection = new Connection(nodes.address(1))) {
            for (int attempt = 0; ; attempt++) {
                String prefix = "pipeline" + attempt;
                var response = connection
                        .coordinators(CoordinatorType.GROUP, List.of(Groups.name(prefix, 0)))
                        .get(0);
                if (response.errorCode() == 0 && response.nodeId() != controller) {
                    return List.of("--group-prefix=" + prefix, "--kill=" + response.nodeId());
                }
                Thread.sleep(RETRY_MS);
            }
        }
    }
}
