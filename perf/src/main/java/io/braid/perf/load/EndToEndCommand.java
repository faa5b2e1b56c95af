package io.braid.perf.load;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.FixedSchedule;
import io.braid.perf.measure.load.LoadConsumer;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.ReceivedSequences;
import io.braid.perf.measure.load.RecordValues;
import io.braid.perf.measure.load.SendLatencies;
import io.braid.perf.measure.load.VerifyingReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import picocli.CommandLine.Command;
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
public final class EndToEndCommand extends ReadingCommand {
    /** Each consumer needs a thread. */
    private static final int MAX_CONSUMERS = 1_000;

    @Range(max = MAX_CONSUMERS)
    @Option(
            names = "--consumers",
            paramLabel = "N",
            description = "Consumers that each read all records; their latencies are combined.")
    private int consumers = 1;

    /** A reader releases this before it closes its consumer, because closing waits for a pending fetch. */
    private final Semaphore finished = new Semaphore(0);

    @Override
    void validate() {
        rate = rate == 0 ? DEFAULT_RATE : rate;
    }

    @Override
    void measure(ResultLine line) throws IOException {
        long warmUp = (long) rate * time.warmUpSeconds;
        long records = (long) rate * time.seconds;
        LatencyRecorder toConsumer = new LatencyRecorder();
        SendLatencies times = new SendLatencies();
        List<VerifyingReader> readers = new ArrayList<>();
        Driver driver = new Driver();
        try (LoadProducer producer = producer(settings())) {
            for (int i = 0; i < consumers; i++) {
                readers.add(startReader(driver, warmUp + records, (topic, partition, offset, value) -> {
                    if (RecordValues.sequence(value) >= warmUp) {
                        toConsumer.record(System.nanoTime() - RecordValues.timeNs(value));
                    }
                }));
            }
            Feed feed = feed(producer);
            FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
            progress("warm-up", readers.get(0)::received)
                    .during(() -> feed.onSchedule(schedule, 0, warmUp, new SendLatencies()));
            UsageWindow window = UsageWindow.start(cluster.pids());
            progress("measured", readers.get(0)::received).during(() -> {
                feed.onSchedule(schedule, warmUp, records, times);
                producer.flush();
                finished.acquireUninterruptibly(consumers);
            });
            putResults(line.put("consumers", consumers), records, window.stop());
            driver.finish();
        } finally {
            driver.interrupt();
        }
        String problem = readers.stream()
                .map(reader -> reader.problem(warmUp + records - failures.count()))
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse("");
        failures.putInto(line);
        putProblem(line, problem);
        toConsumer.putInto(line.put("latencyFrom", "due"), "");
        times.acknowledged().putInto(line, "ack");
        times.late().putInto(line, "late");
        print(line);
    }

    /** Starts a consumer once it has read a readiness probe record, which shows that it is connected. */
    private VerifyingReader startReader(Driver driver, long records, LoadConsumer.RecordVisitor visitor) {
        LoadConsumer consumer = consumer(consumerSettings);
        VerifyingReader reader = new VerifyingReader(consumer, new ReceivedSequences(), visitor);
        consumer.assignFromBeginning(topics.all());
        reader.readOthers();
        driver.start("perf-reader", () -> {
            try {
                reader.readUntil(records);
            } finally {
                finished.release();
                consumer.close();
            }
        });
        return reader;
    }
}
