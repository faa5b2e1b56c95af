package io.braid.perf.profile;

import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadConsumer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.SendLatencies;
import io.braid.perf.measure.load.VerifyingReader;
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

    private final ProducerSettings settings;
    private final LoadTopics topics;
    private final Admin admin;
    private long sent;

    /** Creates a topic with a replica on every node, and waits until it accepts writes. */
    TopicWorkload(Testbed nodes, int batchBytes) {
        settings = ProducerSettings.of(nodes.brokers()).with("batch.size", batchBytes);
        admin = nodes.adminClient();
        String name = "perf-account-" + Long.toString(System.nanoTime(), 36);
        topics = new LoadTopics(name, PARTITIONS, PARTITIONS, nodes.size()).createReady(admin, nodes.brokers());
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
        settings.send(ClientKind.KAFKA, "failed to send a record", (producer, failures) -> {
            Feed feed = Feed.even(producer, topics, RECORD_BYTES, failures);
            sending.accept(feed);
            sent = feed.sent();
        });
        return sent * RECORD_BYTES;
    }

    /**
     * Consumes and verifies all produced records.
     *
     * @return the total size of the values
     */
    long read() {
        try (LoadConsumer consumer = ClientKind.KAFKA.consumer(settings.brokers(), Map.of())) {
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
