package io.braid.perf.scaling;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf stability}: counts the false alarms of the failure detectors under full load. */
@Command(
        name = "stability",
        description = "Write to three new Braid nodes at full speed, and count controller elections, fenced brokers"
                + " and demotions for slow disks. Exits with 1 if any occurs. Needs up to 10 GB of disk space.")
public final class StabilityCommand extends PerfCommand {
    private static final int NODES = 3;
    private static final int PARTITIONS = 12;
    private static final int VALUE_BYTES = 100;
    private static final int MAX_MINUTES = 24 * 60;
    private static final String SEGMENT_BYTES = Integer.toString(32 << 20);

    @Option(names = "--minutes", paramLabel = "N", description = "Load duration.")
    private double minutes = 30;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size per node.")
    private String heap = "1g";

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Configuration of every node; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    private final AtomicLong failed = new AtomicLong();

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(minutes > 0 && minutes <= MAX_MINUTES, "--minutes must be positive and at most " + MAX_MINUTES);
        settings.putIfAbsent("log.segment.bytes", SEGMENT_BYTES);
        settings.putIfAbsent("log.retention.bytes", SEGMENT_BYTES);
        settings.putIfAbsent("log.retention.check.interval.ms", "1000");
        settings.putIfAbsent("log.rewrite.interval.ms", "1000");
        Path directory = Files.createTempDirectory("braid-stability-");
        try (LocalCluster nodes = BraidNodes.cluster(
                        new BraidNodes.Setup(BraidNodes.command(), directory, NODES, heap, settings))
                .killOnExit()) {
            nodes.start();
            return measure(nodes) ? 0 : 1;
        } finally {
            Directories.remove(directory);
        }
    }

    private boolean measure(LocalCluster nodes) throws IOException {
        try (Admin admin = nodes.brokers().admin()) {
            LoadTopics topic =
                    new LoadTopics("stability", PARTITIONS, PARTITIONS, NODES).createReady(admin, nodes.brokers());
            long firstTerm = term(admin);
            long records = write(nodes, topic.topic(0));
            long elections = term(admin) - firstTerm;
            long fencings = count(nodes, "broker session expired");
            long demotions = count(nodes, "event=broker_demoted");
            print(new ResultLine("stability")
                    .put("minutes", minutes)
                    .put("recordsPerS", records / minutes / 60)
                    .put("failed", failed.get())
                    .put("elections", elections)
                    .put("fencings", fencings)
                    .put("demotions", demotions)
                    .put("controllerStalls", count(nodes, "controller stalled")));
            return elections + fencings + demotions + failed.get() == 0;
        }
    }

    private long write(LocalCluster nodes, String topic) {
        byte[] value = new byte[VALUE_BYTES];
        LoadProducer.Completion completion = (offset, failure) -> {
            if (failure != null) {
                failed.incrementAndGet();
            }
        };
        long endNs = System.nanoTime() + (long) (minutes * 60e9);
        long sent = 0;
        try (LoadProducer producer = ClientKind.BRAID.producer(ProducerSettings.of(nodes.brokers()))) {
            for (; System.nanoTime() - endNs < 0; sent++) {
                producer.send(topic, LoadProducer.ANY_PARTITION, value, completion);
            }
        }
        return sent;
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
