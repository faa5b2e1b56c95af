package io.braid.perf.queue;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The members of a share group: KafkaShareConsumers that accept every record, each on its own thread. Controlled by one thread. */
final class Workers implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration STALL = Duration.ofSeconds(45);

    private final String queue;
    private final JobLedger ledger;
    private final Consumer<Job> handler;
    private final Driver driver = new Driver();
    private final ReadWriteLock polling = new ReentrantReadWriteLock(true);

    /**
     * @param queue the name of both the group and its topic
     * @param handler receives the first delivery of each job
     */
    Workers(String queue, JobLedger ledger, Consumer<Job> handler) {
        this.queue = queue;
        this.ledger = ledger;
        this.handler = handler;
    }

    /** Starts the members, and waits until each has partitions. */
    void start(Testbed node, int count, Map<String, String> properties) {
        Map<String, Object> all = node.brokers().with(properties);
        all.putAll(Map.of("group.id", queue, "enable.metrics.push", "false"));
        for (int i = 0; i < count; i++) {
            driver.start("queue-worker-" + i, () -> work(all));
        }
        driver.awaitNone(
                "workers have no partitions", STALL, POLL.toMillis(), () -> count - assigned(node.adminClient()));
    }

    private long assigned(Admin admin) {
        try {
            var group =
                    admin.describeShareGroups(List.of(queue)).describedGroups().get(queue);
            return AdminCalls.get(group).members().stream()
                    .filter(member -> !member.assignment().topicPartitions().isEmpty())
                    .count();
        } catch (GroupIdNotFoundException e) {
            return 0;
        }
    }

    private void work(Map<String, Object> properties) {
        try (var consumer =
                new KafkaShareConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(queue));
            while (!driver.stopping()) {
                poll(consumer);
            }
            consumer.commitSync();
        }
    }

    private void poll(KafkaShareConsumer<byte[], byte[]> consumer) {
        polling.readLock().lock();
        try {
            for (var record : consumer.poll(POLL)) {
                Job job = Job.of(record.value());
                if (ledger.onDelivered(job)) {
                    handler.accept(job);
                }
            }
        } finally {
            polling.readLock().unlock();
        }
    }

    /** Runs a task while no member polls. */
    <T> T paused(Callable<T> task) throws Exception {
        polling.writeLock().lock();
        try {
            return task.call();
        } finally {
            polling.writeLock().unlock();
        }
    }

    /** Writes at a fixed rate, and returns the latencies from each scheduled write to its delivery. */
    LatencyRecorder measure(JobWriter writer, int rate, int seconds, JobWriter.Source source)
            throws IOException, InterruptedException {
        LatencyRecorder latencies = new LatencyRecorder();
        ledger.measureInto(latencies);
        writer.atRate(rate, seconds, source);
        awaitRecords(() -> (long) rate * seconds - latencies.count());
        return latencies;
    }

    /** Waits until no record is missing. Throws if a member fails or the number stops changing. */
    void awaitRecords(LongSupplier missing) {
        driver.awaitNone("records are missing", STALL, 2, missing);
    }

    @Override
    public void close() {
        driver.close();
    }
}
