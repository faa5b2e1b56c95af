package io.braid.perf.profile;

import io.braid.perf.measure.Commands;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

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
public final class AccountCommand extends PerfCommand {
    private static final double GB = 1e9;

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            description =
                    "Apache Kafka distribution or jar directory to compare with; perf/compare.sh --fetch prints one.")
    private Optional<Path> kafkaHome = Optional.empty();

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

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Warm-up time, doubled for three nodes; 0 skips the warm measurements.")
    private int warmUpSeconds = 30;

    @Option(names = "--batch", paramLabel = "BYTES", description = "Maximum batch size.")
    private int batchBytes = 128 << 10;

    @Option(names = "--heap", description = "Heap size per node.")
    private String heap = "1g";

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<Load> wanted = validate();
        PrintWriter err = err();
        Path directory = Files.createTempDirectory("braid-account-");
        List<Measurement> all = new ArrayList<>();
        try {
            measure(wanted, directory, all);
            return 0;
        } catch (IOException | KafkaException e) {
            err.println("account: " + e.getMessage() + (e.getCause() == null ? "" : ": " + e.getCause()));
            return 1;
        } finally {
            err.println();
            err.print(CpuBreakdownText.of(all));
            err.flush();
            Directories.remove(directory);
        }
    }

    private void measure(List<Load> wanted, Path directory, List<Measurement> all)
            throws IOException, InterruptedException {
        StackSampler sampler = StackSampler.in(directory);
        archiveClasses();
        for (int round = 1; round <= rounds; round++) {
            for (String broker : kafkaHome.isPresent() ? List.of("braid", "kafka") : List.of("braid")) {
                for (int nodes : new int[] {1, 3}) {
                    List<Load> here = wanted.stream()
                            .filter(load -> load.nodes() == nodes)
                            .toList();
                    if (!here.isEmpty()) {
                        all.addAll(session(broker, round, nodes, here, directory, sampler));
                    }
                }
            }
        }
    }

    private List<Load> validate() {
        Predicate<String> known = name ->
                Arrays.stream(Load.values()).anyMatch(load -> load.text().equals(name));
        loads.stream().filter(known.negate()).findFirst().ifPresent(name -> {
            throw new ParameterException(
                    spec.commandLine(),
                    "unknown workload '" + name + "' in --loads; use produce, replicate or consume");
        });
        require(
                rounds >= 1
                        && seconds >= 1
                        && warmUpSeconds >= 0
                        && batchBytes >= 1024
                        && gb * GB >= TopicWorkload.RECORD_BYTES,
                "--rounds and --seconds must be at least 1, --warm-up at least 0, --batch at least 1024, and"
                        + " --gb at least one record of 1,024 bytes");
        kafkaHome.filter(home -> !Files.isDirectory(home)).ifPresent(home -> {
            throw new ParameterException(spec.commandLine(), "--kafka-home is not a directory: " + home);
        });
        return Arrays.stream(Load.values())
                .filter(load -> loads.contains(load.text()))
                .toList();
    }

    /** Creates the JVM's class data sharing archive, so that all measurements use it. */
    private static void archiveClasses() throws IOException, InterruptedException {
        if (!"off".equals(System.getenv("BRAID_CDS"))) {
            Commands.run(
                    Duration.ofMinutes(5),
                    List.of(BraidNodes.command().toString(), "version"),
                    Map.of("BRAID_CDS", "now", "BRAID_BUILD", "off"));
        }
    }

    private List<Measurement> session(
            String broker, int round, int nodes, List<Load> here, Path directory, StackSampler sampler)
            throws IOException, InterruptedException {
        Path data = directory.resolve(broker + "-" + round + "-" + nodes);
        LocalCluster cluster = cluster(broker, data, nodes).killOnExit();
        AccountSession.Size extent = new AccountSession.Size(seconds, warmUpSeconds, (long) (gb * GB), batchBytes);
        try (cluster) {
            List<Measurement> all = new AccountSession(broker, round, cluster, sampler, extent, this::log).run(here);
            all.forEach(one -> one.line().print(out()));
            return all;
        } finally {
            Directories.remove(data);
        }
    }

    private LocalCluster cluster(String broker, Path data, int nodes) throws IOException, InterruptedException {
        if (broker.equals("kafka")) {
            // Kafka's default delay of a minute would delete a topic's files only after the measurement.
            return KafkaNodes.cluster(new KafkaNodes.Setup(
                    kafkaHome.orElseThrow(),
                    data,
                    nodes,
                    heap,
                    Map.of("log.segment.delete.delay.ms", "100", "log.initial.task.delay.ms", "1000")));
        }
        return BraidNodes.cluster(new BraidNodes.Setup(BraidNodes.command(), data, nodes, heap, Map.of()));
    }
}
