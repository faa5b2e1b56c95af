package io.braid.perf.scaling;

import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeOptions;
import io.braid.perf.nodes.TimeLimit;
import io.braid.perf.nodes.TimeLimit.StepFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * {@code braid perf partitions}: measures how a node scales with the partition count, and failover in a three-node
 * cluster.
 */
@Command(
        name = "partitions",
        description = "Measure how a Braid or Apache Kafka node scales with the partition count. For each count,"
                + " creates the partitions, writes a record to each, describes them, measures memory, file"
                + " descriptors, maps and disk usage, and restarts the node cleanly and after kill -9. With"
                + " --nodes 3, measures failover under load instead. Prints one JSON line per count, with the"
                + " reason if the broker fails.")
public final class PartitionsCommand extends PerfCommand {
    private static final int NODES_OF_FAILOVER = 3;

    @Mixin
    private NodeOptions nodeOptions;

    @Option(
            names = "--counts",
            paramLabel = "N,...",
            split = ",",
            defaultValue = "1000,10000,100000,1000000",
            description = "Partition counts, ascending.")
    private List<Integer> counts;

    @Option(names = "--per-topic", paramLabel = "N", description = "Partitions per topic; Apache Kafka rejects 10,000.")
    private int perTopic = 1_000;

    @Option(names = "--record-bytes", paramLabel = "N", description = "Value size.")
    private int recordBytes = 1024;

    @Option(names = "--limit", paramLabel = "SECONDS", description = "Timeout per step; exceeding it ends the series.")
    private int limitSeconds = 600;

    @Option(names = "--no-restarts", description = "Skip the restarts.")
    private boolean noRestarts;

    @Option(
            names = "--peers",
            paramLabel = "DIR,...",
            split = ",",
            description = "Compare Braid with the systems whose drivers are in these directories. perf/peers/run.sh"
                    + " sets this option for Pulsar.")
    private List<Path> peers = new ArrayList<>();

    @Option(names = "--nodes", description = "1, or 3 to measure failover with three replicas.")
    private int nodes = 1;

    @Option(names = "--loaded", paramLabel = "N", description = "Failover: additional partitions under load.")
    private int loaded = 48;

    @Option(names = "--rate", paramLabel = "N", description = "Failover: total records per second.")
    private int rate = 2_400;

    @Option(names = "--before", paramLabel = "SECONDS", description = "Failover: load duration before the kill.")
    private int beforeSeconds = 15;

    @Option(names = "--after", paramLabel = "SECONDS", description = "Failover: load duration after the kill.")
    private int afterSeconds = 25;

    @Option(names = "--kill", paramLabel = "N", description = "Failover: nodes to kill together.")
    private int kills = 1;

    @Option(
            names = "--kill-controller",
            description = "Failover: kill the active controller's node instead of another.")
    private boolean killsController;

    @Option(names = "--silent", description = "Failover: suspend the node instead, so that its connections stay open.")
    private boolean silent;

    @Option(
            names = "--down",
            paramLabel = "SECONDS",
            description = "Failover: restart the nodes after this time and measure their recovery; 0 disables the"
                    + " restart.")
    private int downSeconds;

    @Option(names = "--client", paramLabel = "kafka|braid", description = "Failover: client library.")
    private String client = "kafka";

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Empty directory for data and logs, kept after the run (default: a temporary directory).")
    private Optional<Path> data = Optional.empty();

    @Override
    public Integer call() throws IOException, InterruptedException {
        nodeOptions.validate(spec);
        require(nodes == 1 || nodes == NODES_OF_FAILOVER, "--nodes must be 1 or 3");
        require(
                perTopic > 0 && limitSeconds > 0 && loaded > 0 && rate > 0,
                "--per-topic, --limit, --loaded and --rate must be positive");
        require(beforeSeconds > 0 && afterSeconds > 0, "--before and --after must be at least 1");
        require(kills == 1 || (kills == 2 && downSeconds > 0), "--kill must be 1, or 2 with --down");
        require(downSeconds >= 0 && downSeconds < afterSeconds, "--down must be at least 0 and less than --after");
        require(!silent || downSeconds == 0, "--silent cannot be combined with --down");
        require(client.equals("kafka") || client.equals("braid"), "--client must be kafka or braid");
        Path directory = directory();
        try {
            if (!peers.isEmpty()) {
                return compareWithPeers(directory) ? 0 : 1;
            } else if (nodes == 1) {
                series(directory);
            } else {
                failovers(directory);
            }
        } finally {
            if (data.isEmpty()) {
                Directories.remove(directory);
            }
        }
        return 0;
    }

    private SeriesPlan plan() {
        try {
            return new SeriesPlan(counts, perTopic, recordBytes, limitSeconds, !noRestarts);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private boolean compareWithPeers(Path directory) throws IOException, InterruptedException {
        require(
                nodes == 1 && perTopic == 1 && nodeOptions.broker().equals("braid"),
                "--peers requires --broker braid, --nodes 1 and --per-topic 1");
        List<PeerDriver> drivers = new ArrayList<>();
        drivers.add(new PeerDriver("braid", new BraidPeer(nodeOptions), directory));
        for (Path peer : peers) {
            Optional<PeerDriver> driver = PeerDriver.load(peer);
            require(driver.isPresent(), peer + " contains no driver; use perf/peers/run.sh");
            drivers.add(driver.orElseThrow());
        }
        return new PeerSeries(drivers, plan(), nodeOptions.settings(), out(), err()).run(directory);
    }

    private void series(Path directory) throws IOException, InterruptedException {
        SeriesPlan plan = plan();
        try (LocalCluster node = nodeOptions.cluster(directory, 1).killOnExit()) {
            node.start();
            new PartitionSeries(node, plan, this::logForBroker)
                    .run(count -> line("partitions", count).put("recordBytes", recordBytes), this::print);
        }
    }

    private void failovers(Path directory) throws IOException, InterruptedException {
        FailoverRun.Plan plan = new FailoverRun.Plan(
                loaded, rate, beforeSeconds, afterSeconds, perTopic, kills, killsController, downSeconds, silent);
        for (int count : counts) {
            Path own = directory.resolve(Integer.toString(count));
            try (LocalCluster cluster =
                    nodeOptions.cluster(own, NODES_OF_FAILOVER).killOnExit()) {
                cluster.start();
                ResultLine line = line("failover", count).put("client", client);
                ClientKind kind = ClientKind.parse(client);
                try (TimeLimit time = new TimeLimit(
                        limitSeconds, () -> !cluster.unexpectedExits().isEmpty())) {
                    time.within("failing over", () -> new FailoverRun(cluster, kind, plan, this::logForBroker)
                            .run(count, line));
                } catch (StepFailed e) {
                    line.put("stopped", e.step() + " failed: " + e.getMessage());
                }
                print(line);
            }
            if (data.isEmpty()) {
                Directories.remove(own);
            }
        }
    }

    private ResultLine line(String workload, int partitions) {
        logForBroker(workload + " with " + partitions + " partitions");
        return new ResultLine(workload)
                .put("broker", nodeOptions.broker())
                .put("partitions", partitions)
                .put("partitionsPerTopic", perTopic)
                .put("settings", nodeOptions.settings());
    }

    private Path directory() throws IOException {
        if (data.isEmpty()) {
            return Files.createTempDirectory("braid-partitions-");
        }
        Files.createDirectories(data.get());
        require(Directories.isEmpty(data.get()), data.get() + " is not empty");
        return data.get().toAbsolutePath();
    }

    private void logForBroker(String message) {
        err().println(nodeOptions.broker() + ": " + message);
        err().flush();
    }
}
