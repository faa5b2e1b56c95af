package io.braid.perf.mirror;

import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.RecordValues;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf mirror}: copies one Apache Kafka topic to Braid, with a link and with MirrorMaker 2 in turn. */
@Command(
        name = "mirror",
        description =
                "Copy a topic from Apache Kafka to a new Braid node, alternating a mirror link with MirrorMaker 2."
                        + " Prints the throughput, and the CPU time of the Braid node plus the MirrorMaker worker.")
public final class MirrorCommand extends PerfCommand {
    private static final String HEAP = "1g";

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            required = true,
            description =
                    "Apache Kafka distribution or jar directory; perf/compare.sh --fetch-mirror-maker prints one.")
    private Path kafkaHome;

    @Option(names = "--gb", description = "Uncompressed size of the topic.")
    private double gb = 4;

    @Option(names = "--record-bytes", description = "Value size.")
    private int recordBytes = 1024;

    @Option(names = "--partitions", description = "Partitions of the topic.")
    private int partitions = 16;

    @Option(names = "--compression", description = "Codec of the batches.")
    private String compression = "none";

    @Option(names = "--reps", description = "Copies by each tool.")
    private int reps = 3;

    @Option(names = "--only", paramLabel = "link|mirror-maker", description = "Run only one of the tools.")
    private Optional<String> only = Optional.empty();

    @Override
    public Integer call() throws Exception {
        require(recordBytes >= RecordValues.MIN_BYTES, "--record-bytes must be at least " + RecordValues.MIN_BYTES);
        long records = (long) (gb * 1e9 / recordBytes);
        require(records > 0 && partitions > 0 && reps > 0, "--gb, --partitions and --reps must be positive");
        LoadTopics topic = new LoadTopics("copied", partitions, partitions, 1);
        Path directory = Files.createTempDirectory("braid-mirror");
        List<Copier> copiers = Stream.of(new LinkCopier(), new MirrorMakerCopier(kafkaHome, directory, compression))
                .filter(copier -> only.map(copier.name()::equals).orElse(true))
                .toList();
        require(!copiers.isEmpty(), "--only must be link or mirror-maker");
        try (LocalCluster source = KafkaNodes.cluster(
                        new KafkaNodes.Setup(kafkaHome, directory.resolve("source"), 1, HEAP, Map.of()))
                .killOnExit()) {
            source.start();
            log("writing " + records + " records to Apache Kafka");
            fill(source, topic, records);
            for (int rep = 0; rep < reps; rep++) {
                for (Copier copier : copiers) {
                    copy(copier, source, topic, records, directory.resolve("target"));
                }
            }
        } catch (Exception e) {
            log("the data and logs remain in " + directory);
            throw e;
        }
        Directories.remove(directory);
        return 0;
    }

    private void fill(LocalCluster source, LoadTopics topic, long records) throws Exception {
        topic.create(source.brokers());
        Map<String, Object> settings = Map.of(
                "compression.type",
                compression,
                "batch.size",
                128 * 1024,
                "linger.ms",
                100,
                "enable.idempotence",
                false); // avoids KAFKA-15591 on the new topic
        RecordValues values = new RecordValues(recordBytes);
        SendFailures failures = new SendFailures();
        String name = topic.topic(0);
        try (LoadProducer producer = LoadProducer.of(source.brokers().producer(settings))) {
            for (long i = 0; i < records; i++) {
                producer.send(name, (int) (i % partitions), values.next(i, 0), failures);
            }
        }
        failures.throwIfAny("cannot fill the source topic");
    }

    private void copy(Copier copier, LocalCluster source, LoadTopics topic, long records, Path directory)
            throws Exception {
        log("copying with " + copier.name());
        try (LocalCluster target = BraidNodes.cluster(
                                new BraidNodes.Setup(BraidNodes.command(), directory, 1, HEAP, Map.of()))
                        .killOnExit();
                copier) {
            target.start();
            try (Admin admin = target.brokers().admin()) {
                copier.start(source.bootstrap(), target.bootstrap());
                List<Long> pids = new ArrayList<>(target.pids());
                pids.addAll(copier.pids());
                CopyWindow window = CopyWindow.measure(admin, topic.all(), records, pids);
                double bytes = (double) window.records() * recordBytes;
                print(new ResultLine("mirror")
                        .put("copier", copier.name())
                        .put("partitions", partitions)
                        .put("recordBytes", recordBytes)
                        .put("compression", compression)
                        .put("records", window.records())
                        .put("seconds", window.seconds())
                        .put("mbPerS", bytes / 1e6 / window.seconds())
                        .put("cpuSecondsPerGb", window.cpuSeconds() / (bytes / 1e9))
                        .put("rssAnonBytes", ProcessStats.processes(pids).getOrDefault("rssAnonBytes", 0L)));
            }
        }
        Directories.remove(directory);
    }
}
