package io.braid.perf.queue;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.nodes.LocalCluster;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf queue}: compares the share groups of Braid and Apache Kafka. */
@Command(
        name = "queue",
        description = {
            "Measure a share group's throughput, broker CPU and delivery latency. Starts a node, and reads 100-byte records with KafkaShareConsumers.",
            "Prints one JSON line per broker and number of workers, and one for share.ordering=key."
        })
public final class QueueCommand extends QueueBenchmark {
    private static final int WARM_UP_WORKERS = 4;

    @Option(
            names = "--beside-kafka",
            paramLabel = "DIR",
            description =
                    "Also measure Apache Kafka, from this distribution or jar directory; perf/compare.sh --fetch prints one. Default: only Braid.")
    private Optional<Path> besideKafka = Optional.empty();

    @Option(
            names = "--workers",
            paramLabel = "N",
            split = ",",
            defaultValue = "1,10,100",
            description = "Group sizes. Order by key uses the middle one.")
    private int[] groupSizes;

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions of the topic.")
    private int partitions = 4;

    @Option(names = "--keys", paramLabel = "N", description = "Distinct keys, chosen at random.")
    private int keys = 10_000;

    @Option(names = "--rate", paramLabel = "N", description = "Records per second in the latency measurement.")
    private int rate = 500;

    @Option(names = "--seconds", paramLabel = "N", description = "Duration of each throughput and latency measurement.")
    private int seconds = 5;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Unmeasured load on each new node, and before each side of the ordering comparison.")
    private int warmUp = 20;

    private record Result(QueueLoad.Drained drained, double p99Ms, ResultLine line, boolean good) {}

    private final Map<Integer, Result> kafkaResults = new HashMap<>();
    private int queues;

    @Override
    public Integer call() throws Exception {
        requirePositive(groupSizes);
        requirePositive(partitions, keys, rate, seconds);
        require(warmUp >= 0, "--warm-up must not be negative");
        if (besideKafka.isPresent()) {
            onKafka(besideKafka.get(), (node, admin, writer) -> measureKafka(new Series("kafka", node, admin, writer)));
        }
        onBraid((node, admin, writer) -> measureBraid(new Series("braid", node, admin, writer)));
        return exitStatus();
    }

    private void measureKafka(Series series) throws Exception {
        series.warmUp();
        for (int size : groupSizes) {
            Result result = series.measure(size, seconds);
            kafkaResults.put(size, result);
            print(result.line().put("good", result.good()));
        }
    }

    private void measureBraid(Series series) throws Exception {
        series.warmUp();

        for (int size : groupSizes) {
            Result result = series.measure(size, seconds);
            Result kafka = kafkaResults.get(size);
            if (kafka != null) {
                result.line()
                        .put(
                                "cpuOfKafka",
                                result.drained().cpuMicrosPerRecord()
                                        / kafka.drained().cpuMicrosPerRecord())
                        .put(
                                "throughputOfKafka",
                                result.drained().recordsPerS() / kafka.drained().recordsPerS())
                        .put("p99OfKafka", result.p99Ms() / kafka.p99Ms());
            }

            report(result.line(), result.good());
        }
        compareOrderings(series, groupSizes[groupSizes.length / 2]);
    }

    /** The modes alternate as ABBA, in the warm-up too, so that neither JIT compilation nor a drift favors one of them. */
    private void compareOrderings(Series series, int size) throws Exception {
        try (Series.Group ordered = series.new Group(size, true);
                Series.Group unordered = series.new Group(size, false)) {
            ordered.start();
            unordered.start();
            for (Series.Group group : List.of(ordered, unordered, unordered, ordered)) {
                group.drain(Math.max(1, warmUp) / 2.0);
            }
            log("comparing the orderings");
            double half = seconds / 2.0;
            QueueLoad.Drained first = ordered.drain(half);
            QueueLoad.Drained baseline = unordered.drain(half).plus(unordered.drain(half));
            Result result = ordered.finish(first.plus(ordered.drain(half)), seconds);
            result.line()
                    .put("unorderedRecordsPerS", baseline.recordsPerS())
                    .put("unorderedCpuMicrosPerRecord", baseline.cpuMicrosPerRecord())
                    .put("throughputOfUnordered", result.drained().recordsPerS() / baseline.recordsPerS());
            report(result.line(), result.good() && unordered.finish(baseline, 1).good());
        }
    }

    /** The measurements on one node, each with a new topic and group. */
    private final class Series {
        private final String broker;
        private final LocalCluster node;
        private final Admin admin;
        private final JobWriter writer;

        Series(String broker, LocalCluster node, Admin admin, JobWriter writer) {
            this.broker = broker;
            this.node = node;
            this.admin = admin;
            this.writer = writer;
        }

        void warmUp() throws Exception {
            if (warmUp > 0) {
                log(broker + ": warming up");
                measure(WARM_UP_WORKERS, (warmUp + 1) / 2);
            }
        }

        Result measure(int size, int duration) throws Exception {
            try (Group group = new Group(size, false)) {
                group.start();
                group.drain(1);
                return group.finish(group.drain(duration), duration);
            }
        }

        /** One topic and its workers. */
        final class Group implements AutoCloseable {
            private final String name = "queue-" + queues++;
            private final QueueLoad load = new QueueLoad(name, partitions, keys, writer);
            private final Workers workers = new Workers(name, load.ledger(), job -> {});
            private final int size;
            private final boolean ordered;

            Group(int size, boolean ordered) {
                this.size = size;
                this.ordered = ordered;
            }

            void start() throws Exception {
                log(broker + ": " + size + " workers" + (ordered ? ", ordered by key" : ""));
                createQueue(
                        admin,
                        new NewTopic(name, partitions, (short) 1),
                        ordered ? Map.of("share.ordering", "key") : Map.of());
                workers.start(node, admin, size, properties);
                load.atRate(workers, rate, 1); // opens every session
            }

            QueueLoad.Drained drain(double duration) throws Exception {
                return load.drain(workers, node.pids(), duration);
            }

            /** Measures the latency, and checks all deliveries. */
            Result finish(QueueLoad.Drained drained, int duration) throws Exception {
                load.atRate(workers, rate, 1);
                UsageWindow window = UsageWindow.start(node.pids());
                LatencyRecorder latencies = load.atRate(workers, rate, duration);
                double cpuSeconds = window.stop().brokerCpuSeconds();

                ResultLine line = line(broker, size)
                        .put("ordering", ordered ? "key" : "none")
                        .put("partitions", partitions)
                        .put("keys", keys)
                        .put("records", drained.records())
                        .put("recordsPerS", drained.recordsPerS());
                drained.usage().putInto(line, drained.records(), drained.records() * Job.BYTES);
                line.put("rate", rate).put("rateCpuMicrosPerRecord", cpuSeconds * 1e6 / latencies.count());
                latencies.putInto(line, "");
                return new Result(
                        drained, latencies.percentileMs(99), line, load.ledger().putInto(line, ordered));
            }

            @Override
            public void close() {
                workers.close();
            }
        }
    }
}
