package io.braid.perf.queue;

import io.braid.perf.nodes.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** The members of a share group: KafkaShareConsumers that accept every record, each on its own thread. Controlled by one thread. */
final class Workers implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration STALL = Duration.ofSeconds(45);

    private final String queue;
    private final JobLedger ledger;
    private final Consumer<Job> handler;
    private final List<Thread> threads = new ArrayList<>();
    private final ReadWriteLock polling = new ReentrantReadWriteLock(true);
    private volatile RuntimeException failure;
    private volatile boolean closed;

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
    void start(LocalCluster node, Admin admin, int count, Map<String, String> properties) throws InterruptedException {
        Map<String, Object> all = new HashMap<>(properties);
        all.putAll(Map.of("bootstrap.servers", node.bootstrap(), "group.id", queue, "enable.metrics.push", "false"));
        for (int i = 0; i < count; i++) {
            Thread thread = new Thread(() -> work(all), "queue-worker-" + i);
            threads.add(thread);
            thread.start();
        }
        await("workers have no partitions", POLL.toMillis(), () -> count - assigned(admin));
    }

    private long assigned(Admin admin) {
        try {
            return admin
                    .describeShareGroups(List.of(queue))
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .get(queue)
                    .members()
                    .stream()
                    .filter(member -> !member.assignment().topicPartitions().isEmpty())
                    .count();
        } catch (CompletionException e) {
            if (e.getCause() instanceof GroupIdNotFoundException) {
                return 0;
            }
            throw new KafkaException("cannot describe group " + queue, e.getCause());
        }
    }

    private void work(Map<String, Object> properties) {
        try (var consumer =
                new KafkaShareConsumer<>(properties, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(queue));
            while (!closed) {
                poll(consumer);
            }
            consumer.commitSync();
        } catch (RuntimeException e) {
            failure = e;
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

    /** Waits until no record is missing. Throws if a member fails or the number stops changing. */
    void awaitRecords(LongSupplier missing) throws InterruptedException {
        await("records are missing", 2, missing);
    }

    private void await(String problem, long intervalMs, LongSupplier remaining) throws InterruptedException {
        long before = -1;
        long changedNs = 0;
        for (long left = remaining.getAsLong(); left > 0 || failure != null; left = remaining.getAsLong()) {
            if (failure != null) {
                throw new KafkaException("a worker failed", failure);
            }
            if (left != before) {
                before = left;
                changedNs = System.nanoTime();
            } else if (System.nanoTime() - changedNs > STALL.toNanos()) {
                throw new KafkaException(left + " " + problem + " after " + STALL.toSeconds() + " s without progress");
            }
            Thread.sleep(intervalMs);
        }
    }

    @Override
    public void close() {
        closed = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
