package io.braid.perf.fleet;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.nodes.Steps;
import io.braid.perf.nodes.Steps.StepFailed;
import io.braid.perf.wire.RecordPattern;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Writes to a fleet's topics, and verifies them against its ledger. Used by one thread at a time; blocks. */
public final class Fleet implements AutoCloseable {
    final Router router;
    final Ledger ledger;
    final Cleanup cleanup;
    final RecordPattern pattern;
    final FleetWriter writer;
    final FleetReader reader;
    private final LoadTopics topics;
    private final Steps steps;

    /**
     * @param configs the topic configuration that lets a broker remove records
     * @param limit the time for which a request is retried
     */
    public Fleet(
            Brokers brokers,
            LoadTopics topics,
            RecordPattern pattern,
            Map<String, String> configs,
            Duration limit,
            Steps steps) {
        this.topics = topics;
        this.pattern = pattern;
        this.steps = steps;
        cleanup = Cleanup.of(configs);
        router = new Router(brokers, topics, new Retries(limit));
        ledger = new Ledger(topics.partitions());
        writer = new FleetWriter(router, ledger, pattern, steps.progress());
        reader = new FleetReader(router, ledger, pattern, cleanup);
    }

    public void createTopics(Map<String, String> configs) {
        try (Admin admin = router.brokers.admin()) {
            topics.create(admin, configs, steps.progress()::set);
        }
    }

    /** Obtains the producer ids. Must precede the first write. */
    public void initProducers(int producers) throws InterruptedException {
        writer.initProducers(producers);
    }

    public LoadTopics topics() {
        return topics;
    }

    /** Returns the number of acknowledged records. */
    public long records() {
        return ledger.records();
    }

    /** Returns the size of the acknowledged values. */
    public long bytes() {
        return records() * pattern.valueBytes;
    }

    /** Writes at least this many bytes of values in rounds of one record per partition, and returns the seconds taken. */
    public double fill(double bytes) throws StepFailed {
        long rounds = (long) Math.ceil(bytes / pattern.valueBytes / topics.partitions());
        return writeRounds("writing records", rounds, false);
    }

    /** @param create whether the first write to a topic also creates it */
    double writeRounds(String step, long rounds, boolean create) throws StepFailed {
        return steps.run(step, rounds * topics.partitions(), () -> {
            for (long round = 0; round < rounds; round++) {
                writer.writeInOrder(topics.partitions(), create);
            }
        });
    }

    /** Writes the caller's single-record batches to consecutive partitions, which can then no longer be verified. */
    public void write(int first, List<MemoryRecords> batches) throws InterruptedException {
        writer.write(
                topics.range(first, batches.size()),
                System.currentTimeMillis(),
                partition -> batches.get(partition - first));
    }

    /** Writes {@code rate} records per second to random partitions until the condition holds. */
    public void writeUntil(int rate, BooleanSupplier done, LatencyRecorder latencies) throws InterruptedException {
        new RandomLoad(writer, rate, 1).runUntil(done, latencies);
    }

    /** Like {@link #writeUntil}, while a task runs as a step. Returns the seconds taken. */
    public double writeDuring(String step, int rate, Driver.Task task, LatencyRecorder latencies) throws StepFailed {
        return steps.run(step, () -> {
            Driver driver = new Driver().start(step, task);
            try {
                writeUntil(rate, driver::isDone, latencies);
                driver.finish();
            } finally {
                driver.interrupt();
            }
        });
    }

    /** Reads all acknowledged records, and throws a {@link KafkaException} if one is missing or wrong. */
    public void verify() throws InterruptedException {
        long good = reader.verify(0, steps.progress());
        if (good != records()) {
            throw new KafkaException("read " + good + " of " + records() + " acknowledged records");
        }
    }

    /** Reads and checks the records that the first fetch of a partition returns. */
    public void verifyFirst(int partition) throws InterruptedException {
        reader.verifyFirst(partition);
    }

    /** Adds {@code retries} and {@code retryErrors}, and resets them. */
    public void drainRetriesInto(ResultLine line) {
        router.retries.drainInto(line);
    }

    @Override
    public void close() {
        router.close();
    }
}
