package io.braid.perf.pipeline;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.PartitionReadiness;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.FailureDiagnosis;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeLimits;
import io.braid.perf.nodes.PerfProcess;
import io.braid.perf.nodes.Steps.StepFailed;
import io.braid.perf.nodes.SweepBenchmark;
import io.braid.perf.nodes.Testbed;
import io.braid.perf.wire.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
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
public final class PipelineCommand extends SweepBenchmark {
    private static final int MAX_SIZE = 10_000_000;
    private static final long RETRY_MS = 100;

    @Parameters(paramLabel = "SCENARIO", description = "Scenarios, in order (default: steady).")
    private List<Scenario> scenarios = List.of(Scenario.STEADY);

    @Option(names = "--rounds", paramLabel = "N", description = "Runs per size.")
    private int rounds = 1;

    @Mixin
    private PipelineOptions options = new PipelineOptions();

    @Option(
            names = "--client-heap",
            paramLabel = "SIZE",
            description = "Heap size of the process that runs all clients.")
    private String clientHeap = "256m";

    @Override
    protected void run() throws Exception {
        require(
                sizes.stream().allMatch(size -> size > options.members && size <= MAX_SIZE),
                "--sizes must be above --members, and at most " + MAX_SIZE);
        requireHeapSize("--client-heap", clientHeap);
        for (Scenario scenario : scenarios) {
            for (ClientKind system : systems()) {
                check(runSizes(system, scenario) || system == ClientKind.KAFKA);
            }
        }
    }

    /** Returns whether every run passed. Each system runs with its own client library. */
    private boolean runSizes(ClientKind system, Scenario scenario) throws Exception {
        List<ResultLine> passed = new ArrayList<>();
        int failedSize = Integer.MAX_VALUE;
        for (int round = 1; round <= rounds; round++) {
            for (int size : new TreeSet<>(sizes).headSet(failedSize)) {
                log(system.text() + " " + scenario + " with " + size + " partitions, round " + round);
                ResultLine line = new ResultLine("pipeline")
                        .put("broker", system.text())
                        .put("scenario", scenario.toString())
                        .put("partitions", size)
                        .put("round", round)
                        .put("options", options.arguments())
                        .put("clientHeap", clientHeap);
                runOnNewNodes(system, scenario, size, putNodes(line, system));
                print(line.put("good", !line.has("stopped")));
                if (line.has("stopped")) {
                    failedSize = size;
                    break;
                }
                passed.add(line);
            }
        }
        Summary.of(system.text(), scenario, passed).forEach(this::print);
        return failedSize == Integer.MAX_VALUE;
    }

    private void runOnNewNodes(ClientKind system, Scenario scenario, int size, ResultLine line) throws Exception {
        Map<String, String> defaults =
                system == ClientKind.BRAID ? Map.of("max.topic.partitions", Integer.toString(MAX_SIZE)) : Map.of();
        try (Testbed nodes = newNodes(system, newDirectory(), scenario.nodes(), defaults)) {
            List<String> arguments = new ArrayList<>(List.of("pipeline-clients", scenario.toString()));
            arguments.addAll(List.of("--client=" + system, "--bootstrap=" + nodes.bootstrap(), "--partitions=" + size));
            arguments.addAll(options.arguments());
            NodeLimits limits = new NodeLimits(() -> nodes.pid(1));
            // Counting descriptors and memory maps ends here, because it would disturb the measurements.
            try (limits) {
                nodes.steps(this::log, Duration.ofSeconds(options.limitSeconds))
                        .run("preparing the cluster", () -> arguments.addAll(prepare(nodes, system, scenario, size)));
            } catch (StepFailed e) {
                FailureDiagnosis.of(e, nodes, limits).putInto(line);
                return;
            }
            PerfProcess.Outcome outcome = new PerfProcess(BraidNodes.command(), clientHeap, err()).run(arguments);
            outcome.lines().forEach(line::putAll);
            if (!outcome.problem().isEmpty()) {
                FailureDiagnosis.of(outcome.problem(), nodes.log(1)).putInto(line);
            }
        }
    }

    /** Starts the nodes, creates the topics, and returns the client arguments that depend on the running nodes. */
    private static List<String> prepare(Testbed nodes, ClientKind system, Scenario scenario, int size)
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
