package io.braid.perf.profile;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.Feed;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.measure.SendLatencies;
import io.braid.perf.measure.VerifyingReader;
import io.braid.perf.nodes.Testbed;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;

/**
 * Fills one topic with 1 KB records and consumes them, using kafka-clients with acks=all. Failures are thrown as
 * KafkaException. Owned by one thread; blocks.
 */
final class TopicWorkload {
    static final int RECORD_BYTES = 1024;
    private static final int PARTITIONS = 16;

    private final Brokers brokers;
    private final int batchBytes;
    private final LoadTopics topics;
    private final Admin admin;
    private long sent;

    /** Creates a topic with a replica on every node, and waits until it accepts writes. */
    TopicWorkload(Testbed nodes, int batchBytes) {
        this.batchBytes = batchBytes;
        brokers = nodes.brokers();
        admin = nodes.adminClient();
        String name = "perf-account-" + Long.toString(System.nanoTime(), 36);
        topics = new LoadTopics(name, PARTITIONS, PARTITIONS, nodes.size()).createReady(admin, brokers);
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
        ProducerSettings settings = ProducerSettings.of(brokers).with("batch.size", batchBytes);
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
        try (LoadConsumer consumer = ClientKind.KAFKA.consumer(brokers, Map.of())) {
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
}
