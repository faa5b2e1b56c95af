package io.braid.perf.profile;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.ConsumerSettings;
import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.VerifyingReader;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * Fills one topic with 1 KB records and consumes them, using kafka-clients with acks=all. Failures are thrown as
 * KafkaException. Owned by one thread; blocks.
 */
final class TopicWorkload implements AutoCloseable {
    static final int RECORD_BYTES = 1024;
    private static final int PARTITIONS = 16;

    private final Brokers brokers;
    private final int batchBytes;
    private final LoadTopics topics;
    private final Admin admin;
    private long sent;

    private TopicWorkload(Brokers brokers, int batchBytes, LoadTopics topics, Admin admin) {
        this.brokers = brokers;
        this.batchBytes = batchBytes;
        this.topics = topics;
        this.admin = admin;
    }

    /** Creates a topic and waits until it accepts writes. */
    static TopicWorkload on(String bootstrap, int replicas, int batchBytes) {
        LoadTopics topics = new LoadTopics(
                "perf-account-" + Long.toString(System.nanoTime(), 36), PARTITIONS, PARTITIONS, replicas);
        Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap, "client.id", "braid-perf-admin"));
        TopicWorkload work = new TopicWorkload(Brokers.at(bootstrap), batchBytes, topics, admin);
        try {
            topics.createReady(admin, work.brokers);
            return work;
        } catch (RuntimeException e) {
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
        return produce(feed -> feed.fullSpeed(time.toNanos(), new SendLatencies()));
    }

    /** Produces the given number of bytes at full speed. */
    long produce(long bytes) {
        return produce(feed -> feed.send((bytes + RECORD_BYTES - 1) / RECORD_BYTES));
    }

    private long produce(Consumer<Feed> sending) {
        SendFailures failures = new SendFailures();
        ProducerSettings settings =
                ProducerSettings.of(brokers).withKafkaSettings(Map.of("batch.size", Integer.toString(batchBytes)));
        try (LoadProducer producer = ClientKind.KAFKA.producer(settings)) {
            Feed feed = Feed.even(producer, topics, RECORD_BYTES, failures);
            feed.fetchMetadata();
            sending.accept(feed);
            producer.flush();
            sent = feed.sent();
        }
        failures.throwIfAny("failed to send a record");
        return sent * RECORD_BYTES;
    }

    /**
     * Consumes and verifies all produced records.
     *
     * @return the total size of the values
     */
    long read() {
        try (LoadConsumer consumer = ClientKind.KAFKA.consumer(ConsumerSettings.of(brokers))) {
            String problem = new VerifyingReader(consumer).readAll(topics, sent);
            if (!problem.isEmpty()) {
                throw new KafkaException("verification failed: " + problem);
            }
        }
        return sent * RECORD_BYTES;
    }

    void delete() {
        topics.delete(admin);
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(10));
    }
}
