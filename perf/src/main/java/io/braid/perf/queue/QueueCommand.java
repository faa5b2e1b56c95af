package io.braid.perf.queue;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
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
    private static final int FIRST_BACKLOG = 20_000;
    private static final int MAX_BACKLOG = 3_000_000;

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
    private List<Integer> groupSizes;

    @Option(names = "--partitions", paramLabel = "N", description = "Partitions of the topic.")
    private int partitions = 4;

    @Option(names = "--keys", paramLabel = "N", description = "Distinct keys, chosen at random.")
    private int keys = 10_000;

    @Option(names = "--rate", paramLabel = "N", description = "Records per second in the latency measurement.")
    private int rate = 500;

    @Option(names = "--seconds", paramLabel = "N", description = "Duration of each throughput and latency measurement.")
    private int seconds = 5;

    @Range(min = 0)
    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Unmeasured load on each new node, and before each side of the ordering comparison.")
    private int warmUp = 20;

    private final Map<Integer, ResultLine> kafkaResults = new HashMap<>();
    private int queues;

    @Override
    protected void run() throws Exception {
        if (besideKafka.isPresent()) {
            onKafka(besideKafka.get(), this::measureKafka);
        }
        onBraid(this::measureBraid);
    }

    private void measureKafka() throws Exception {
        warmUp();
        for (int size : groupSizes) {
            kafkaResults.put(size, measure(size, seconds));
            print(kafkaResults.get(size));
        }
    }

    private void measureBraid() throws Exception {
        warmUp();
        for (int size : groupSizes) {
            ResultLine line = measure(size, seconds);
            ResultLine kafka = kafkaResults.get(size);
            if (kafka != null) {
                line.put("cpuOfKafka", line.number("cpuMicrosPerRecord") / kafka.number("cpuMicrosPerRecord"))
                        .put("throughputOfKafka", line.number("recordsPerS") / kafka.number("recordsPerS"))
                        .put("p99OfKafka", line.number("p99Ms") / kafka.number("p99Ms"));
            }
            report(line, isGood(line));
        }
        compareOrderings(groupSizes.get(groupSizes.size() / 2));
    }

    private static boolean isGood(ResultLine line) {
        return Boolean.parseBoolean(line.string("good"));
    }

    /** The modes alternate as ABBA, in the warm-up too, so that neither JIT compilation nor a drift favors one of them. */
    private void compareOrderings(int size) throws Exception {
        try (Group ordered = new Group(size, true);
                Group unordered = new Group(size, false)) {
            ordered.start();
            unordered.start();
            for (Group group : List.of(ordered, unordered, unordered, ordered)) {
                group.drain(Math.max(1, warmUp) / 2.0);
            }
            log("comparing the orderings");
            double half = seconds / 2.0;
            Drained first = ordered.drain(half);
            Drained baseline = unordered.drain(half).plus(unordered.drain(half));
            ResultLine line = ordered.finish(first.plus(ordered.drain(half)), seconds);
            line.put("unorderedRecordsPerS", baseline.recordsPerS())
                    .put("unorderedCpuMicrosPerRecord", baseline.usage().brokerCpuSeconds() * 1e6 / baseline.records())
                    .put("throughputOfUnordered", line.number("recordsPerS") / baseline.recordsPerS());
            report(line, isGood(line) && isGood(unordered.finish(baseline, 1)));
        }
    }

    private void warmUp() throws Exception {
        if (warmUp > 0) {
            log(broker + ": warming up");
            measure(WARM_UP_WORKERS, (warmUp + 1) / 2);
        }
    }

    /** Measures with a new topic and group. */
    private ResultLine measure(int size, int duration) throws Exception {
        try (Group group = new Group(size, false)) {
            group.start();
            group.drain(1);
            return group.finish(group.drain(duration), duration);
        }
    }

    /** The records that the workers drained, and the resources that this took. */
    private record Drained(long records, UsageWindow.Usage usage) {
        Drained plus(Drained other) {
            return new Drained(records + other.records, usage.plus(other.usage));
        }

        double recordsPerS() {
            return records / usage.seconds();
        }
    }

    /** One topic with records of random keys, and its workers. */
    private final class Group implements AutoCloseable {
        private final String name = "queue-" + queues++;
        private final SplittableRandom random = new SplittableRandom(1);
        private final JobLedger ledger = new JobLedger(keys);
        private final Workers workers = new Workers(name, ledger, job -> {});
        private final int size;
        private final boolean ordered;
        private double recordsPerS;

        Group(int size, boolean ordered) {
            this.size = size;
            this.ordered = ordered;
        }

        void start() throws Exception {
            log(broker + ": " + size + " workers" + (ordered ? ", ordered by key" : ""));
            createQueue(
                    new NewTopic(name, partitions, (short) 1), ordered ? Map.of("share.ordering", "key") : Map.of());
            workers.start(node, size, properties);
            workers.measure(writer, rate, 1, this::add); // opens every session
        }

        /** Writes backlogs while the workers are paused, and measures only the draining, for about the given time in total. */
        Drained drain(double duration) throws Exception {
            Drained total = new Drained(0, new UsageWindow.Usage(0, 0, 0, 0, 0, 0));
            while (total.usage().seconds() < 0.75 * duration) {
                double expected = recordsPerS * (duration - total.usage().seconds());
                int backlog = (int) Math.max(FIRST_BACKLOG, Math.min(MAX_BACKLOG, expected));
                UsageWindow window = workers.paused(() -> {
                    for (int i = 0; i < backlog; i++) {
                        add(Job.UNTIMED);
                    }
                    writer.flush();
                    return UsageWindow.start(node.pids());
                });
                workers.awaitRecords(ledger::pending);
                Drained last = new Drained(backlog, window.stop());
                recordsPerS = last.recordsPerS();
                total = total.plus(last);
            }
            return total;
        }

        private void add(long dueNs) throws IOException, InterruptedException {
            int key = random.nextInt(keys);
            writer.add(name, key % partitions, ledger.next(key, dueNs));
        }

        /** Measures the latency, and checks all deliveries. */
        ResultLine finish(Drained drained, int duration) throws Exception {
            workers.measure(writer, rate, 1, this::add);
            UsageWindow window = UsageWindow.start(node.pids());
            LatencyRecorder latencies = workers.measure(writer, rate, duration, this::add);
            double cpuSeconds = window.stop().brokerCpuSeconds();

            ResultLine line = line(size)
                    .put("ordering", ordered ? "key" : "none")
                    .put("partitions", partitions)
                    .put("keys", keys)
                    .put("records", drained.records())
                    .put("recordsPerS", drained.recordsPerS());
            drained.usage().putInto(line, drained.records(), drained.records() * Job.BYTES);
            line.put("rate", rate).put("rateCpuMicrosPerRecord", cpuSeconds * 1e6 / latencies.count());
            latencies.putInto(line, "");
            return line.put("good", ledger.putInto(line, ordered));
        }

        @Override
        public void close() {
            workers.close();
        }
    }
}
