package io.braid.perf.account;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.ConsumerSettings;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PartitionReadiness;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ReceivedSequences;
import io.braid.perf.measure.RecordValues;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * Produces and consumes 1 KB records on one topic, using kafka-clients with acks=all. Failures are thrown as
 * KafkaException. Owned by one thread; blocks.
 */
final class Work implements AutoCloseable {
    static final int RECORD_BYTES = 1024;
    private static final int PARTITIONS = 16;
    private static final Duration POLL = Duration.ofMillis(200);
    private static final long SILENCE_NS = Duration.ofSeconds(30).toNanos();

    private final Brokers brokers;
    private final int batchBytes;
    private final LoadTopics topics;
    private final Admin admin;
    private long sent;

    private Work(Brokers brokers, int batchBytes, LoadTopics topics, Admin admin) {
        this.brokers = brokers;
        this.batchBytes = batchBytes;
        this.topics = topics;
        this.admin = admin;
    }

    /** Creates a topic and waits until it accepts writes. */
    static Work on(String bootstrap, int replicas, int batchBytes)
            throws ExecutionException, InterruptedException, TimeoutException {
        LoadTopics topics = new LoadTopics(
                "perf-account-" + Long.toString(System.nanoTime(), 36), PARTITIONS, PARTITIONS, replicas);
        Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap, "client.id", "braid-perf-admin"));
        Work work = new Work(Brokers.at(bootstrap), batchBytes, topics, admin);
        try {
            topics.create(admin);
            PartitionReadiness.settle(work.brokers, topics);
            return work;
        } catch (ExecutionException | InterruptedException | TimeoutException | RuntimeException e) {
            work.close();
            throw e;
        }
    }

    /**
     * Produces at full speed for the given time and waits for all acknowledgments.
     *
     * @return the total size of the values
     */
    long produce(Duration time) {
        return produce(time.toNanos(), Long.MAX_VALUE);
    }

    /** Produces the given number of bytes at full speed. */
    long produce(long bytes) {
        return produce(Long.MAX_VALUE, bytes);
    }

    private long produce(long mostNs, long mostBytes) {
        RecordValues values = new RecordValues(RECORD_BYTES);
        AtomicReference<Exception> failed = new AtomicReference<>();
        LoadProducer.Completion completion = (offset, failure) -> {
            if (failure != null) {
                failed.compareAndSet(null, failure);
            }
        };
        long records = 0;
        try (LoadProducer producer = ClientKind.KAFKA.producer(settings())) {
            producer.partitionCount(topics.topic(0)); // Fetch the metadata before timing starts.
            long startedNs = System.nanoTime();
            while (records * RECORD_BYTES < mostBytes
                    && System.nanoTime() - startedNs < mostNs
                    && failed.get() == null) {
                producer.send(topics.topic(0), LoadProducer.ANY_PARTITION, values.next(sent, 0), completion);
                sent++;
                records++;
            }
            producer.flush();
        }
        if (failed.get() != null) {
            throw new KafkaException("failed to send a record", failed.get());
        }
        return records * RECORD_BYTES;
    }

    private ProducerSettings settings() {
        ProducerSettings base = ProducerSettings.of(brokers);
        return new ProducerSettings(
                base.brokers(),
                base.clientId(),
                batchBytes,
                base.lingerMs(),
                base.compression(),
                base.bufferBytes(),
                base.acks(),
                base.deliveryTimeout(),
                base.maxBlock(),
                Map.of());
    }

    /**
     * Consumes and verifies all produced records.
     *
     * @return the total size of the values
     */
    long read() {
        ReceivedSequences check = new ReceivedSequences();
        try (LoadConsumer consumer = ClientKind.KAFKA.consumer(ConsumerSettings.of(brokers))) {
            consumer.assignFromBeginning(topics.all());
            long heardNs = System.nanoTime();
            while (check.received() < sent && System.nanoTime() - heardNs < SILENCE_NS) {
                int records = consumer.poll(POLL, (topic, partition, offset, value) -> {
                    if (RecordValues.is(value)) {
                        check.onRecord(topic, partition, RecordValues.sequence(value));
                    }
                });
                if (records > 0) {
                    heardNs = System.nanoTime();
                }
            }
        }
        if (!check.problem(sent).isEmpty()) {
            throw new KafkaException("verification failed: " + check.problem(sent));
        }
        return sent * RECORD_BYTES;
    }

    void delete() throws ExecutionException, InterruptedException, TimeoutException {
        topics.delete(admin);
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(10));
    }
}
