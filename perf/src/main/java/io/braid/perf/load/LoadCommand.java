package io.braid.perf.load;

import io.braid.perf.measure.ConsumerSettings;
import io.braid.perf.measure.Feed;
import io.braid.perf.measure.FixedSchedule;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadOptions;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadSession;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ProgressLines;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendLatencies;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/**
 * The base class of the produce and consume workloads. For each partition count and repetition, it creates topics,
 * measures and prints a result line. Exits with 1 if a measurement fails.
 */
abstract class LoadCommand extends PerfCommand {
    private static final double MB = 1e6;

    @Mixin
    private LoadOptions load;

    @Override
    public final Integer call() throws Exception {
        load.validate(spec);
        validate();
        boolean good = true;
        try (LoadSession session = new LoadSession(load, spec.name())) {
            for (int rep = 1; rep <= measurementCount(); rep++) {
                for (int partitions : load.partitions()) {
                    LoadTopics topics = session.create(partitions);
                    try {
                        good &= measure(session, topics, rep);
                    } finally {
                        session.delete(topics);
                    }
                }
            }
        }
        return good ? 0 : 1;
    }

    /** Validates the subclass's options; throws ParameterException. */
    abstract void validate();

    /**
     * Runs one measurement and prints its result lines. The topics initially contain only the probe records of
     * {@code PartitionReadiness}.
     *
     * @return whether all records were sent and verified successfully
     */
    abstract boolean measure(LoadSession session, LoadTopics topics, int rep) throws Exception;

    /** Returns the number of measurements, which defaults to {@code --reps}. */
    int measurementCount() {
        return load.reps();
    }

    final LoadOptions load() {
        return load;
    }

    /** Creates a producer of the selected library. */
    final LoadProducer producer(ProducerOptions options) {
        return producer(options.settings(load));
    }

    final LoadProducer producer(ProducerSettings settings) {
        return createClient(() -> load.client().producer(settings));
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

    final ResultLine line(LoadSession session, LoadTopics topics, int rep) {
        return session.line(spec.name(), topics, rep);
    }

    /** Sends for the given time, at {@code --rate} or at full speed. */
    final void run(Feed feed, int seconds, SendLatencies times) {
        if (load.rate() == 0) {
            feed.fullSpeed(TimeUnit.SECONDS.toNanos(seconds), times);
        } else {
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), load.rate());
            feed.onSchedule(schedule, 0, (long) seconds * load.rate(), times);
        }
    }

    /** Returns a progress reporter that prints the records and MB since its previous line. */
    final ProgressLines progress(LoadTopics topics, String doing, LongSupplier records) {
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
        line.put("records", records)
                .put("seconds", seconds)
                .put("recordsPerS", records / seconds)
                .put("mbPerS", records * (double) load.size() / MB / seconds);
    }

    /** Adds the resource usage of the broker processes, if their pids are known. */
    final void putBrokers(ResultLine line) throws IOException {
        line.putAll(ProcessStats.processes(load.pids()));
    }
}
