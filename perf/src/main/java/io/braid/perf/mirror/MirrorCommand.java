package io.braid.perf.mirror;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.RecordValues;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Testbed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf mirror}: copies one Apache Kafka topic to Braid, with a link and with MirrorMaker 2 in turn. */
@Command(
        name = "mirror",
        description =
                "Copy a topic from Apache Kafka to a new Braid node, alternating a mirror link with MirrorMaker 2."
                        + " Prints the throughput, and the CPU time of the Braid node plus the MirrorMaker worker.")
public final class MirrorCommand extends Benchmark {
    private static final String HEAP = "1g";
    private static final long POLL_MS = 100;
    private static final Duration STALL = Duration.ofMinutes(2);

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            required = true,
            description =
                    "Apache Kafka distribution or jar directory; perf/compare.sh --fetch-mirror-maker prints one.")
    private Path kafkaHome;

    @Option(names = "--gb", description = "Uncompressed size of the topic.")
    private double gb = 4;

    @Range(min = RecordValues.MIN_BYTES)
    @Option(names = "--record-bytes", description = "Value size.")
    private int recordBytes = 1024;

    @Option(names = "--partitions", description = "Partitions of the topic.")
    private int partitions = 16;

    @Option(names = "--compression", description = "Codec of the batches.")
    private String compression = "none";

    @Option(names = "--reps", description = "Copies by each tool.")
    private int reps = 3;

    @OneOf({"link", "mirror-maker"})
    @Option(names = "--only", paramLabel = "link|mirror-maker", description = "Run only one of the tools.")
    private Optional<String> only = Optional.empty();

    @Override
    protected void run() throws Exception {
        long records = (long) (gb * GB / recordBytes);
        require(records > 0, "--gb must be at least one record");
        LoadTopics topic = new LoadTopics("copied", partitions, partitions, 1);
        try (Testbed source = Testbed.kafka(kafkaHome, newDirectory(), 1, HEAP, Map.of())) {
            source.start();
            log("writing " + records + " records to Apache Kafka");
            fill(source, topic, records);
            for (int rep = 0; rep < reps; rep++) {
                for (String copier : only.map(List::of).orElse(List.of("link", "mirror-maker"))) {
                    scoped(() -> copy(copier, source.bootstrap(), topic, records));
                }
            }
        }
    }

    private void fill(LocalCluster source, LoadTopics topic, long records) {
        topic.create(source.brokers());
        ProducerSettings settings = ProducerSettings.of(source.brokers())
                .with("compression.type", compression)
                .with("linger.ms", 100)
                .with("enable.idempotence", false); // avoids KAFKA-15591 on the new topic
        settings.send(ClientKind.KAFKA, "cannot fill the source topic", (producer, failures) -> {
            new Feed(producer, topic, recordBytes, Feed.roundRobin(partitions), failures).send(records);
        });
    }

    private void copy(String copier, String source, LoadTopics topic, long records) throws Exception {
        log("copying with " + copier);
        Testbed target = Testbed.braid(newDirectory(), 1, HEAP, Map.of());
        defer(target::close);
        target.start();
        Admin admin = target.adminClient();
        List<Long> pids = new ArrayList<>(target.pids());
        if (copier.equals("link")) {
            target.braid(
                            Duration.ofMinutes(1),
                            "mirror",
                            "create",
                            "perf",
                            "--from",
                            source,
                            "--bootstrap",
                            target.bootstrap())
                    .orThrow("cannot create the link");
        } else {
            Process worker =
                    MirrorMaker.start(kafkaHome, target.setup().directory(), source, target.bootstrap(), compression);
            defer(() -> worker.destroyForcibly().onExit().join());
            pids.add(worker.pid());
        }
        // The first quarter of the records covers startup and most of the JIT compilation.
        long measured = records - awaitCopy(admin, topic, records / 4);
        UsageWindow window = UsageWindow.start(pids);
        awaitCopy(admin, topic, records);
        UsageWindow.Usage usage = window.stop();
        double bytes = (double) measured * recordBytes;
        print(new ResultLine("mirror")
                .put("copier", copier)
                .put("partitions", partitions)
                .put("recordBytes", recordBytes)
                .put("compression", compression)
                .put("records", measured)
                .put("seconds", usage.seconds())
                .put("mbPerS", bytes / MB / usage.seconds())
                .put("cpuSecondsPerGb", usage.brokerCpuSeconds() / (bytes / GB))
                .put("rssAnonBytes", ProcessStats.processes(pids).getOrDefault("rssAnonBytes", 0L)));
    }

    /** Waits until the target's end offsets add up to at least {@code wanted}, and returns their sum. */
    private static long awaitCopy(Admin target, LoadTopics topic, long wanted) {
        return wanted - Wait.forNone("records are not copied", STALL, POLL_MS, () -> wanted - copied(target, topic));
    }

    private static long copied(Admin target, LoadTopics topic) {
        try {
            return AdminCalls.endOffsets(target, topic.all(), IsolationLevel.READ_UNCOMMITTED).values().stream()
                    .mapToLong(Long::longValue)
                    .sum();
        } catch (KafkaException e) {
            return 0; // The copier has not created the topic yet.
        }
    }
}
