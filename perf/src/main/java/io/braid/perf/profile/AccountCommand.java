package io.braid.perf.profile;

import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.Results;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf account}. Exits with 1 if a node, a workload or the profiler fails. */
@Command(
        name = "account",
        description = {
            "Break down broker CPU time per GB: receiving, validating, copying, page allocation and so on.",
            "Starts Braid nodes and, with --kafka-home, Apache Kafka nodes in turn. Runs each workload"
                    + " before and after a warm-up and samples the threads, including kernel frames where"
                    + " permitted. Prints tables to standard error and one JSON line per measurement to standard"
                    + " output. Linux only."
        })
public final class AccountCommand extends Benchmark {

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            description =
                    "Apache Kafka distribution or jar directory to compare with; perf/compare.sh --fetch prints one.")
    private Optional<Path> kafkaHome = Optional.empty();

    @OneOf({"produce", "replicate", "consume"})
    @Option(
            names = "--loads",
            paramLabel = "NAME,...",
            split = ",",
            defaultValue = "produce,replicate,consume",
            description = "Workloads to run.")
    private List<String> loads;

    @Option(names = "--rounds", description = "Rounds per broker, alternating.")
    private int rounds = 3;

    @Option(names = "--seconds", description = "Duration of a write workload.")
    private int seconds = 10;

    @Option(names = "--gb", defaultValue = "1", description = "Data to consume, in 10^9 bytes.")
    private double gb;

    @Range(min = 0)
    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Warm-up time, doubled for three nodes; 0 skips the warm measurements.")
    private int warmUpSeconds = 30;

    @Range(min = 1024)
    @Option(names = "--batch", paramLabel = "BYTES", description = "Maximum batch size.")
    private int batchBytes = 128 << 10;

    @Option(names = "--heap", description = "Heap size per node.")
    private String heap = "1g";

    private final List<Measurement> all = new ArrayList<>();

    @Override
    protected void run() throws IOException, InterruptedException {
        require(gb * GB >= TopicWorkload.RECORD_BYTES, "--gb must be at least one record of 1,024 bytes");
        require(kafkaHome.map(Files::isDirectory).orElse(true), "--kafka-home must be a directory");
        defer(() -> err().println("\n" + CpuBreakdownText.of(all)));
        StackSampler sampler = StackSampler.in(newDirectory());
        BraidNodes.createClassDataArchive();
        List<Load> wanted = Results.where(List.of(Load.values()), load -> loads.contains(load.text()));
        for (int round = 1; round <= rounds; round++) {
            for (String broker : kafkaHome.isPresent() ? List.of("braid", "kafka") : List.of("braid")) {
                for (List<Load> sameNodes : new TreeMap<>(Results.group(wanted, Load::nodes)).values()) {
                    session(broker, round, sameNodes, sampler);
                }
            }
        }
    }

    private void session(String broker, int round, List<Load> wanted, StackSampler sampler)
            throws IOException, InterruptedException {
        var extent = new AccountSession.Size(seconds, warmUpSeconds, (long) (gb * GB), batchBytes);
        try (Testbed nodes = newNodes(broker, wanted.get(0).nodes())) {
            for (Measurement one : new AccountSession(broker, round, nodes, sampler, extent, this::log).run(wanted)) {
                print(one.line());
                all.add(one);
            }
        }
    }

    private Testbed newNodes(String broker, int count) throws IOException, InterruptedException {
        if (broker.equals("braid")) {
            return Testbed.braid(newDirectory(), count, heap, Map.of());
        }
        // Kafka's default delay of a minute would delete a topic's files only after the measurement.
        var settings = Map.of("log.segment.delete.delay.ms", "100", "log.initial.task.delay.ms", "1000");
        return Testbed.kafka(kafkaHome.orElseThrow(), newDirectory(), count, heap, settings);
    }
}
