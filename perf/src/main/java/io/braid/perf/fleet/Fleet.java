package io.braid.perf.fleet;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ResultLine;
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

/** The fleet's client for other benchmarks, on topics that retain all records. Used by one thread at a time; blocks. */
public final class Fleet implements AutoCloseable {
    private final LoadTopics topics;
    private final int recordBytes;
    private final Steps steps;
    private final Retries retries;
    private final Router router;
    private final Ledger ledger;
    private final FleetWriter writer;
    private final FleetReader reader;

    /** @param limit the time for which a request is retried */
    public Fleet(Brokers brokers, LoadTopics topics, int recordBytes, Duration limit, Steps steps) {
        this.topics = topics;
        this.recordBytes = recordBytes;
        this.steps = steps;
        RecordPattern pattern = new RecordPattern(recordBytes, null);
        retries = new Retries(limit);
        router = new Router(brokers, topics, retries);
        ledger = new Ledger(topics.partitions());
        writer = new FleetWriter(router, ledger, pattern, steps.progress());
        reader = new FleetReader(router, ledger, pattern, Cleanup.of(Map.of()));
    }

    /** Creates the topics and obtains a producer id. */
    public void create(Admin admin, Map<String, String> configs) throws StepFailed {
        steps.run("creating the topics " + topics.prefix() + "-*", topics.partitions(), () -> {
            topics.create(admin, configs, steps.progress()::set);
            writer.initProducers(1, retries);
        });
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
        return records() * recordBytes;
    }

    /** Writes at least this many bytes of values in rounds of one record per partition, and returns the seconds taken. */
    public double fill(double bytes) throws StepFailed {
        long rounds = (long) Math.ceil(bytes / recordBytes / topics.partitions());
        return steps.run("writing records", rounds * topics.partitions(), () -> {
            for (long round = 0; round < rounds; round++) {
                writer.writeInOrder(topics.partitions(), false);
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
        retries.drainInto(line);
    }

    @Override
    public void close() {
        router.close();
    }
}
