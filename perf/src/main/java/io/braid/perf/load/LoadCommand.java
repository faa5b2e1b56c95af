package io.braid.perf.load;

import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ProgressLines;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Timing;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.ClusterBenchmark;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.FixedSchedule;
import io.braid.perf.measure.load.LoadConsumer;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.RecordValues;
import io.braid.perf.measure.load.SendFailures;
import io.braid.perf.measure.load.SendLatencies;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/**
 * The base class of the produce and consume workloads. For each partition count and repetition, it creates topics,
 * measures and prints a result line. Exits with 1 if a measurement fails.
 */
abstract class LoadCommand extends ClusterBenchmark {
    /** The records per second of the workloads that cannot run at full speed. */
    static final int DEFAULT_RATE = 1_000;

    @OneOf({"kafka", "braid"})
    @Option(names = "--client", paramLabel = "kafka|braid", description = "Client library: kafka-clients or Braid's.")
    private String client = "kafka";

    @Range(min = RecordValues.MIN_BYTES)
    @Option(names = "--size", description = "Value size in bytes.")
    int size = 1024;

    @Option(
            names = "--partitions",
            paramLabel = "N,...",
            split = ",",
            defaultValue = "16",
            description = "Partition counts, one run each.")
    private List<Integer> partitionCounts;

    @Range(min = 0)
    @Option(
            names = "--per-topic",
            paramLabel = "N",
            description = "Partitions per topic; 0 uses a single topic. Apache Kafka rejects 10,000.")
    private int perTopic;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Replication factor; min.insync.replicas is one less, but at least 1. With replication,"
                    + " brokers need a warm-up of 45 to 60 s.")
    private int replicas = 1;

    @Mixin
    Timing time = new Timing(5, 15);

    @Option(names = "--reps", paramLabel = "N", description = "Repetitions.")
    int reps = 1;

    @Range(min = 0)
    @Option(names = "--rate", paramLabel = "N", description = "Records per second; 0 means unlimited.")
    int rate;

    @Option(names = "--topic", paramLabel = "NAME", description = "Topic name prefix (default: perf and a run id).")
    private String prefix;

    @Option(names = "--keep", description = "Keep the topics after the run.")
    private boolean keep;

    @Mixin
    ProducerOptions options;

    /** The topics of the current measurement, which initially contain only readiness probe records. */
    LoadTopics topics;

    /** The failed sends of the current measurement. */
    SendFailures failures = new SendFailures();

    private int topicsMade;

    @Override
    protected void run() throws Exception {
        require(options.bufferBytes >= 2L * options.batchBytes, "--buffer must be at least twice --batch");
        validate();
        prefix = prefix == null ? newName() : prefix;
        for (int rep = 1; rep <= measurementCount(); rep++) {
            for (int partitions : partitionCounts) {
                ResultLine line = line(partitions, rep);
                scoped(() -> {
                    topics = create(partitions);
                    failures = new SendFailures();
                    measure(line);
                    check(failures.count() == 0);
                });
            }
        }
    }

    /** Validates the subclass's options; throws ParameterException. */
    void validate() {}

    /** Runs one measurement, and completes and prints the line. */
    abstract void measure(ResultLine line) throws Exception;

    /** Converts the value of {@code --gb} to a number of records. */
    final long records(double gb) {
        require(gb * GB >= size, "--gb must be at least one record");
        return (long) (gb * GB / size);
    }

    /** Returns the number of measurements, which defaults to {@code --reps}. */
    int measurementCount() {
        return reps;
    }

    /** Creates topics, and defers their deletion unless {@code --keep} is set. */
    final LoadTopics create(int partitions) {
        LoadTopics next = layout(prefix + "-" + topicsMade++, partitions);
        return keep ? next.createReady(admin(), cluster.brokers()) : createTopics(next);
    }

    final LoadTopics layout(String name, int partitions) {
        return new LoadTopics(name, partitions, perTopic == 0 ? partitions : Math.min(perTopic, partitions), replicas);
    }

    final ProducerSettings settings() {
        return options.settings(cluster.brokers(), rate);
    }

    /** Creates a producer of the selected library. */
    final LoadProducer producer(ProducerSettings settings) {
        require(
                client.equals("kafka") || options.suitsBraid(),
                "--client braid requires --acks all, and no --producer");
        return createClient(() -> ClientKind.parse(client).producer(settings));
    }

    /** Returns a feed for the current topics that already has their metadata. */
    final Feed feed(LoadProducer producer) {
        return Feed.even(producer, topics, size, failures);
    }

    /** Creates a consumer of the selected library. */
    final LoadConsumer consumer(Map<String, String> kafkaSettings) {
        return createClient(() -> ClientKind.parse(client).consumer(cluster.brokers(), kafkaSettings));
    }

    /** Creates a client, and reports settings that the library rejects as a usage error. */
    private <T> T createClient(Supplier<T> making) {
        try {
            return making.get();
        } catch (IllegalArgumentException | KafkaException e) {
            throw new ParameterException(spec.commandLine(), e.toString(), e);
        }
    }

    /** Returns a result line with the parameters of the current measurement. */
    final ResultLine line(int partitions, int rep) {
        return line(spec.name())
                .put("client", client)
                .put("size", size)
                .put("partitions", partitions)
                .put("partitionsPerTopic", layout(prefix, partitions).perTopic())
                .put("replicas", replicas)
                .put("rate", rate)
                .put("rep", rep);
    }

    /**
     * Warms up, sends for {@code --seconds}, and adds the results. Timing ends with the last acknowledgment.
     *
     * @param drains whether the producer's buffer is emptied after the warm-up
     */
    final void produce(LoadProducer producer, Feed feed, boolean drains, ResultLine line) throws IOException {
        progress("warm-up", feed::sent).during(() -> {
            send(feed, time.warmUpSeconds, new SendLatencies());
            if (drains) {
                producer.flush();
            }
        });
        SendLatencies times = new SendLatencies();
        long before = feed.sent();
        UsageWindow window = UsageWindow.start(cluster.pids());
        progress("measured", feed::sent).during(() -> {
            send(feed, time.seconds, times);
            producer.flush();
        });
        putResults(line, feed.sent() - before, window.stop());
        failures.putInto(line);
        times.putInto(line, rate > 0);
        line.putAll(producer.figures());
    }

    /** Sends for the given time, at {@code --rate} or at full speed. */
    private void send(Feed feed, int seconds, SendLatencies times) {
        if (rate == 0) {
            feed.fullSpeed(TimeUnit.SECONDS.toNanos(seconds), times);
        } else {
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
            feed.onSchedule(schedule, 0, (long) seconds * rate, times);
        }
    }

    /** Returns a progress reporter that prints the records and MB since its previous line. */
    final ProgressLines progress(String doing, LongSupplier records) {
        return new ProgressLines(this::log, "partitions=" + topics.partitions() + " " + doing, records, size);
    }

    /** Adds {@code records}, {@code seconds}, {@code recordsPerS} and {@code mbPerS}. */
    final void putThroughput(ResultLine line, long records, double seconds) {
        line.putRate(records, seconds).put("mbPerS", records * (double) size / MB / seconds);
    }

    /** Adds the producer's settings, the throughput, and the resource usage of the brokers and this process. */
    final void putResults(ResultLine line, long records, UsageWindow.Usage usage) throws IOException {
        options.putInto(line, rate);
        putThroughput(line, records, usage.seconds());
        usage.putInto(line, records, records * size);
        line.putAll(ProcessStats.processes(cluster.pids()));
    }

    /** Adds {@code good} and any {@code problem}, which fails the benchmark. */
    final void putProblem(ResultLine line, String problem) {
        line.put("good", check(problem.isEmpty()));
        if (!problem.isEmpty()) {
            line.put("problem", problem);
            log("WRONG: " + problem);
        }
    }
}
