package io.braid.perf.load;

import io.braid.perf.measure.Feed;
import io.braid.perf.measure.FixedSchedule;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadSession;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ReceivedSequences;
import io.braid.perf.measure.RecordValues;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.VerifyingReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code braid perf end-to-end}: measures the latency from a record's scheduled send time to its arrival at a consumer
 * in the same process.
 */
@Command(
        name = "end-to-end",
        description = {
            "Measure end-to-end latency. One producer sends at a fixed --rate (default: 1000 per second)."
                    + " Latency is measured from each record's scheduled send time, so a stall affects every record"
                    + " that it delays.",
            "Prints a JSON line with the latency to the consumer (p50Ms, ...), the latency to the"
                    + " acknowledgment (ackP50Ms, ...) and the send delay (lateP50Ms, ...). Verifies that every"
                    + " record arrives once and in partition order."
        })
public final class EndToEndCommand extends LoadCommand {
    private static final int DEFAULT_RATE = 1_000;
    private static final int READY_SECONDS = 60;
    /** Each consumer needs a thread. */
    private static final int MAX_CONSUMERS = 1_000;

    @Mixin
    private ProducerOptions options;

    @Option(
            names = "--consumer",
            paramLabel = "KEY=VALUE",
            description = "kafka-clients consumer configuration; repeatable.")
    private Map<String, String> consumerSettings = new LinkedHashMap<>();

    @Option(
            names = "--consumers",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Consumers that each read all records; their latencies are combined (default: ${DEFAULT-VALUE}).")
    private int consumers;

    @Override
    void validate() {
        load().setDefaultRate(DEFAULT_RATE);
        options.validate(spec);
        require(consumers >= 1 && consumers <= MAX_CONSUMERS, "--consumers must be between 1 and " + MAX_CONSUMERS);
    }

    @Override
    boolean measure(LoadSession session, LoadTopics topics, int rep) throws IOException, InterruptedException {
        int rate = load().rate();
        long warmUp = (long) rate * load().warmUpSeconds();
        long records = (long) rate * load().seconds();
        SendFailures failures = new SendFailures();
        LatencyRecorder toConsumer = new LatencyRecorder();
        SendLatencies times = new SendLatencies();
        List<Reader> readers = new ArrayList<>();
        try (LoadProducer producer = producer(options)) {
            for (int i = 0; i < consumers; i++) {
                readers.add(new Reader(topics, warmUp, toConsumer));
                readers.get(i).start(warmUp + records);
            }
            Reader reader = readers.get(0);
            Feed feed = Feed.even(producer, topics, load().size(), failures);
            feed.fetchMetadata();
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
            progress(topics, "warm-up", reader.reading::received)
                    .during(() -> feed.onSchedule(schedule, 0, warmUp, new SendLatencies()));
            UsageWindow window = UsageWindow.start(load().pids());
            progress(topics, "measured", reader.reading::received).during(() -> {
                feed.onSchedule(schedule, warmUp, records, times);
                producer.flush();
                readers.forEach(Reader::join);
            });
            UsageWindow.Usage usage = window.stop();
            String problem = readers.stream()
                    .map(one -> one.check.problem(warmUp + records - failures.count()))
                    .filter(found -> !found.isEmpty())
                    .findFirst()
                    .orElse("");
            ResultLine line = line(session, topics, rep).put("consumers", consumers);
            options.putInto(line, load());
            putThroughput(line, records, usage.seconds());
            failures.putInto(line);
            line.put("good", problem.isEmpty());
            if (!problem.isEmpty()) {
                line.put("problem", problem);
                log("WRONG: " + problem);
            }
            line.put("latencyFrom", "due");
            toConsumer.putInto(line, "");
            times.acknowledged().putInto(line, "ack");
            times.late().putInto(line, "late");
            usage.putInto(line, records, records * load().size());
            putBrokers(line);
            print(line);
            return problem.isEmpty() && failures.count() == 0;
        } finally {
            readers.forEach(Reader::close);
        }
    }

    /** A consumer on a dedicated thread. */
    private final class Reader implements AutoCloseable {
        private final LoadTopics topics;
        private final LoadConsumer consumer;
        private final ReceivedSequences check = new ReceivedSequences();
        private final VerifyingReader reading;
        private final CountDownLatch ready = new CountDownLatch(1);
        private final CompletableFuture<Long> done = new CompletableFuture<>();
        private Thread thread;

        Reader(LoadTopics topics, long countFrom, LatencyRecorder toConsumer) {
            this.topics = topics;
            consumer = consumer(consumerSettings);
            reading = new VerifyingReader(consumer, check, (topic, partition, offset, value) -> {
                if (RecordValues.sequence(value) >= countFrom) {
                    toConsumer.record(System.nanoTime() - RecordValues.timeNs(value));
                }
            });
        }

        /**
         * Starts the consumer and waits until it has read a readiness probe record, which shows that it is connected.
         */
        void start(long records) throws InterruptedException {
            thread = new Thread(() -> run(records), "perf-reader");
            thread.setDaemon(true);
            thread.start();
            if (!ready.await(READY_SECONDS, TimeUnit.SECONDS) && !done.isDone()) {
                log("the consumer received no records for " + READY_SECONDS + " s");
            }
        }

        private void run(long records) {
            try {
                consumer.assignFromBeginning(topics.all());
                reading.readOthers();
                ready.countDown();
                done.complete(reading.readUntil(records));
            } catch (RuntimeException e) {
                done.completeExceptionally(e);
            } finally {
                ready.countDown();
                // Clear the interrupt that stopped the loop, so that the consumer closes gracefully.
                Thread.interrupted();
                consumer.close();
            }
        }

        /** Waits until the consumer has read all records or timed out. */
        void join() {
            try {
                done.join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            }
        }

        @Override
        public void close() {
            if (!done.isDone()) {
                thread.interrupt();
            }
        }
    }
}
