package io.braid.perf.scaling;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.SendFailures;
import io.braid.perf.measure.load.SendLatencies;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeOptions;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf stability}: counts the false alarms of the failure detectors under full load. */
@Command(
        name = "stability",
        description = "Write to three new Braid nodes at full speed, and count controller elections, fenced brokers"
                + " and demotions for slow disks. Exits with 1 if any occurs. Needs up to 10 GB of disk space.")
public final class StabilityCommand extends Benchmark {
    private static final int NODES = 3;
    private static final int PARTITIONS = 12;
    private static final int VALUE_BYTES = 100;
    private static final int MAX_MINUTES = 24 * 60;
    private static final String SEGMENT_BYTES = Integer.toString(32 << 20);

    @Option(names = "--minutes", paramLabel = "N", description = "Load duration.")
    private double minutes = 30;

    @Mixin
    private NodeOptions nodeOptions = new NodeOptions("1g");

    private final SendFailures failures = new SendFailures();

    @Override
    protected void run() throws IOException, InterruptedException {
        require(minutes <= MAX_MINUTES, "--minutes must be at most " + MAX_MINUTES);
        Map<String, String> defaults = Map.ofEntries(
                Map.entry("log.segment.bytes", SEGMENT_BYTES),
                Map.entry("log.retention.bytes", SEGMENT_BYTES),
                Map.entry("log.retention.check.interval.ms", "1000"),
                Map.entry("log.rewrite.interval.ms", "1000"));
        try (Testbed nodes = nodeOptions.braid(newDirectory(), NODES, defaults)) {
            nodes.start();
            Admin admin = nodes.adminClient();
            LoadTopics topic =
                    new LoadTopics("stability", PARTITIONS, PARTITIONS, NODES).createReady(admin, nodes.brokers());
            long firstTerm = term(admin);
            long records = write(nodes, topic);
            long elections = term(admin) - firstTerm;
            long fencings = count(nodes, "broker session expired");
            long demotions = count(nodes, "event=broker_demoted");
            print(new ResultLine("stability")
                    .put("minutes", minutes)
                    .put("recordsPerS", records / minutes / 60)
                    .put("failed", failures.count())
                    .put("elections", elections)
                    .put("fencings", fencings)
                    .put("demotions", demotions)
                    .put("controllerStalls", count(nodes, "controller stalled")));
            check(elections + fencings + demotions + failures.count() == 0);
        }
    }

    private long write(LocalCluster nodes, LoadTopics topic) {
        try (LoadProducer producer = ClientKind.BRAID.producer(ProducerSettings.of(nodes.brokers()))) {
            Feed feed = Feed.even(producer, topic, VALUE_BYTES, failures);
            feed.fullSpeed((long) (minutes * 60e9), new SendLatencies());
            return feed.sent();
        }
    }

    private static long term(Admin admin) {
        return AdminCalls.get(admin.describeMetadataQuorum().quorumInfo()).leaderEpoch();
    }

    /** Prints and counts the log lines with a message. */
    private long count(LocalCluster nodes, String message) throws IOException {
        long count = 0;
        for (int node = 1; node <= NODES; node++) {
            for (String line : Files.readAllLines(nodes.log(node))) {
                if (line.contains(message)) {
                    log("node " + node + ": " + line);
                    count++;
                }
            }
        }
        return count;
    }
}
