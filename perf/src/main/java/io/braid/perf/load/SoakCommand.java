package io.braid.perf.load;

import io.braid.perf.load.SoakSamples.Bounds;
import io.braid.perf.measure.ClientMemory;
import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadSession;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ReceivedSequences;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.VerifyingReader;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf soak}: checks a producer and a consumer for leaks under sustained load. */
@Command(
        name = "soak",
        description = {
            "Check a producer and a consumer for leaks at full speed. Each round sends --gb through new"
                    + " topics, so that the disk does not fill up. Between rounds, samples this process's heap"
                    + " after a full GC, direct memory, resident memory and thread count.",
            "Prints one JSON line with the samples and their trends (median slope, ignoring the first"
                    + " third). Exits with 1 if growth exceeds a limit, or if a record fails to send or verify."
        })
public final class SoakCommand extends LoadCommand {
    private static final double GB = 1e9;
    private static final double MIB = 1 << 20;

    @Mixin
    private ProducerOptions options;

    @Option(
            names = "--minutes",
            defaultValue = "10",
            description = "Duration; may be fractional (default: ${DEFAULT-VALUE}).")
    private double minutes;

    @Option(
            names = "--gb",
            defaultValue = "1",
            description = "Data per round, in 10^9 bytes (default: ${DEFAULT-VALUE}).")
    private double gb;

    @Option(
            names = "--max-heap-growth",
            paramLabel = "MIB",
            defaultValue = "8",
            description = "Allowed growth of the heap after GC (default: ${DEFAULT-VALUE}).")
    private double heapMib;

    @Option(
            names = "--max-direct-growth",
            paramLabel = "MIB",
            defaultValue = "8",
            description = "Allowed growth of direct memory (default: ${DEFAULT-VALUE}).")
    private double directMib;

    @Option(
            names = "--max-rss-growth",
            paramLabel = "MIB",
            defaultValue = "128",
            description = "Allowed growth of resident memory, including the JVM's (default: ${DEFAULT-VALUE}).")
    private double rssMib;

    @Option(
            names = "--max-thread-growth",
            paramLabel = "N",
            defaultValue = "1",
            description = "Allowed growth of the thread count (default: ${DEFAULT-VALUE}).")
    private double threads;

    @Option(
            names = "--consumer",
            paramLabel = "KEY=VALUE",
            description = "kafka-clients consumer configuration; repeatable.")
    private Map<String, String> consumerSettings = new LinkedHashMap<>();

    @Override
    void validate() {
        options.validate(spec);
        require(
                minutes > 0 && gb * GB >= load().size() && load().rate() <= 0,
                "--minutes must be positive, --gb must be at least one record, and --rate is not supported");
    }

    @Override
    boolean measure(LoadSession session, LoadTopics first, int rep) throws Exception {
        Bounds bounds = new Bounds(heapMib * MIB, directMib * MIB, rssMib * MIB, threads);
        SoakSamples samples = new SoakSamples();
        UsageWindow window = UsageWindow.start(load().pids());
        long startedNs = System.nanoTime();
        SendFailures failures = new SendFailures();
        String problem = "";
        long records = 0;
        ExecutorService writing = Executors.newSingleThreadExecutor();
        try (LoadProducer producer = producer(options);
                LoadConsumer consumer = consumer(consumerSettings)) {
            for (int round = 0; problem.isEmpty() && secondsSince(startedNs) < minutes * 60; round++) {
                LoadTopics topics = round == 0 ? first : session.create(first.partitions());
                Round one = new Round(producer, consumer, topics, failures);
                problem = one.run(writing);
                records += one.records;
                samples.add(secondsSince(startedNs), ClientMemory.afterGc());
                if (round > 0) {
                    session.delete(topics);
                }
            }
        } finally {
            writing.shutdownNow();
        }
        UsageWindow.Usage usage = window.stop();
        if (problem.isEmpty()) {
            problem = samples.enough() ? samples.problem(bounds) : "too few rounds for a trend: " + samples.size();
        }
        ResultLine line = line(session, first, rep);
        options.putInto(line, load());
        putThroughput(line, records, usage.seconds());
        failures.putInto(line);
        line.put("good", problem.isEmpty()).put("problem", problem);
        samples.putInto(line);
        usage.putInto(line, records, records * load().size());
        putBrokers(line);
        print(line);
        if (!problem.isEmpty()) {
            log("WRONG: " + problem);
        }
        return problem.isEmpty();
    }

    private static double secondsSince(long startedNs) {
        return (System.nanoTime() - startedNs) / 1e9;
    }

    /** Produces and consumes a fixed number of records concurrently on new topics. */
    private final class Round {
        private final long records = (long) (gb * GB / load().size());
        private final LoadProducer producer;
        private final LoadConsumer consumer;
        private final LoadTopics topics;
        private final SendFailures failures;

        Round(LoadProducer producer, LoadConsumer consumer, LoadTopics topics, SendFailures failures) {
            this.producer = producer;
            this.consumer = consumer;
            this.topics = topics;
            this.failures = failures;
        }

        /** Returns the error, or an empty string on success. */
        String run(ExecutorService writing) throws Exception {
            Feed feed = Feed.even(producer, topics, load().size(), failures);
            ReceivedSequences check = new ReceivedSequences();
            VerifyingReader reading = new VerifyingReader(consumer, check, (topic, partition, offset, value) -> {});
            CompletableFuture<Void> written = CompletableFuture.runAsync(
                    () -> {
                        feed.send(records);
                        producer.flush();
                    },
                    writing);
            progress(topics, "soak", reading::received).<Exception>during(() -> {
                consumer.assignFromBeginning(topics.all());
                reading.readUntil(records);
                written.get();
            });
            if (failures.count() > 0) {
                return failures.count() + " records failed";
            }
            String wrong = check.problem(records);
            return wrong.isEmpty() ? "" : "in " + topics.prefix() + ": " + wrong;
        }
    }
}
