package io.braid.perf.load;

import io.braid.perf.measure.ConsumerSettings;
import io.braid.perf.measure.Feed;
import io.braid.perf.measure.FixedSchedule;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadOptions;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ProgressLines;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/**
 * The base class of the produce and consume workloads. For each partition count and repetition, it creates topics,
 * measures and prints a result line. Exits with 1 if a measurement fails.
 */
abstract class LoadCommand extends PerfCommand {
    static final double MB = 1e6;
    static final double GB = 1e9;

    /** The records per second of the workloads that cannot run at full speed. */
    static final int DEFAULT_RATE = 1_000;

    private static final int CALL_MS = 300_000;

    @Mixin
    LoadOptions load;

    @Mixin
    ProducerOptions options;

    Admin admin;

    /** The topics of the current measurement, which initially contain only readiness probe records. */
    LoadTopics topics;

    /** The failed sends of the current measurement. */
    SendFailures failures;

    private String broker;
    private String prefix;
    private int topicsMade;

    @Override
    public final Integer call() throws Exception {
        load.validate(spec);
        options.validate(spec);
        validate();
        prefix = load.topic().orElse("perf-" + spec.name() + "-" + Long.toString(System.nanoTime(), 36));
        Map<String, Object> settings = load.brokers().forKafka();
        settings.putAll(Map.of(
                "client.id", "braid-perf-admin", "request.timeout.ms", CALL_MS, "default.api.timeout.ms", CALL_MS));
        admin = Admin.create(settings);
        try {
            broker = load.cluster().name(admin);
            boolean good = true;
            for (int rep = 1; rep <= measurementCount(); rep++) {
                for (int partitions : load.partitions()) {
                    topics = create(partitions);
                    failures = new SendFailures();
                    try {
                        good &= measure(line(rep)) && failures.count() == 0;
                    } finally {
                        delete(topics);
                    }
                }
            }
            return good ? 0 : 1;
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    /** Validates the subclass's options; throws ParameterException. */
    void validate() {}

    /** Runs one measurement, completes and prints the line, and returns whether its checks passed. */
    abstract boolean measure(ResultLine line) throws Exception;

    /** Returns the number of measurements, which defaults to {@code --reps}. */
    int measurementCount() {
        return load.reps();
    }

    /** Creates topics and waits until they accept writes. */
    final LoadTopics create(int partitions) {
        return new LoadTopics(prefix + "-" + topicsMade++, partitions, load.perTopic(partitions), load.replicas())
                .createReady(admin, load.brokers());
    }

    /** Deletes the topics unless {@code --keep} is set. */
    final void delete(LoadTopics created) {
        if (!load.keep()) {
            created.delete(admin);
        }
    }

    /** Creates a producer of the selected library. */
    final LoadProducer producer() {
        return createClient(() -> load.client().producer(options.settings(load)));
    }

    /** Returns a feed for the current topics that already has their metadata. */
    final Feed feed(LoadProducer producer) {
        Feed feed = Feed.even(producer, topics, load.size(), failures);
        feed.fetchMetadata();
        return feed;
    }

    /** Creates a consumer of the selected library. */
    final LoadConsumer consumer(Map<String, String> kafkaSettings) {
        return createClient(
                () -> load.client().consumer(new ConsumerSettings(load.brokers(), "braid-perf", kafkaSettings)));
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
    final ResultLine line(int rep) {
        return new ResultLine(spec.name())
                .put("broker", broker)
                .put("client", load.client().text())
                .put("size", load.size())
                .put("partitions", topics.partitions())
                .put("partitionsPerTopic", topics.perTopic())
                .put("replicas", topics.replicas())
                .put("rate", load.rate())
                .put("rep", rep);
    }

    /**
     * Warms up, sends for {@code --seconds}, and adds the results. Timing ends with the last acknowledgment.
     *
     * @param drains whether the producer's buffer is emptied after the warm-up
     */
    final void produce(LoadProducer producer, Feed feed, boolean drains, ResultLine line) throws IOException {
        progress("warm-up", feed::sent).during(() -> {
            run(feed, load.warmUpSeconds(), new SendLatencies());
            if (drains) {
                producer.flush();
            }
        });
        SendLatencies times = new SendLatencies();
        long before = feed.sent();
        UsageWindow window = UsageWindow.start(load.pids());
        progress("measured", feed::sent).during(() -> {
            run(feed, load.seconds(), times);
            producer.flush();
        });
        putResults(line, feed.sent() - before, window.stop());
        failures.putInto(line);
        times.putInto(line, load.rate() > 0);
        line.putAll(producer.figures());
    }

    /** Sends for the given time, at {@code --rate} or at full speed. */
    private void run(Feed feed, int seconds, SendLatencies times) {
        if (load.rate() == 0) {
            feed.fullSpeed(TimeUnit.SECONDS.toNanos(seconds), times);
        } else {
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), load.rate());
            feed.onSchedule(schedule, 0, (long) seconds * load.rate(), times);
        }
    }

    /** Returns a progress reporter that prints the records and MB since its previous line. */
    final ProgressLines progress(String doing, LongSupplier records) {
        long[] last = {records.getAsLong()};
        return new ProgressLines(err(), spec.name() + " partitions=" + topics.partitions() + " " + doing, () -> {
            long now = records.getAsLong();
            long since = now - last[0];
            last[0] = now;
            return String.format(
                    Locale.ROOT, "%d records, %d/s, %.1f MB/s", now, since, (double) since * load.size() / MB);
        });
    }

    /** Adds {@code records}, {@code seconds}, {@code recordsPerS} and {@code mbPerS}. */
    final void putThroughput(ResultLine line, long records, double seconds) {
        line.putRate(records, seconds).put("mbPerS", records * (double) load.size() / MB / seconds);
    }

    /** Adds the producer's settings, the throughput, and the resource usage of the brokers and this process. */
    final void putResults(ResultLine line, long records, UsageWindow.Usage usage) throws IOException {
        options.putInto(line, load);
        putThroughput(line, records, usage.seconds());
        usage.putInto(line, records, records * load.size());
        line.putAll(ProcessStats.processes(load.pids()));
    }

    /** Adds {@code good} and any {@code problem}, and returns whether the problem is empty. */
    final boolean putProblem(ResultLine line, String problem) {
        line.put("good", problem.isEmpty());
        if (!problem.isEmpty()) {
            line.put("problem", problem);
            log("WRONG: " + problem);
        }
        return problem.isEmpty();
    }
}
