package io.braid.perf.measure;

import java.util.Map;
import org.apache.kafka.common.KafkaException;

/**
 * Waits until new partitions accept writes, by sending a one-byte probe record to each, with idempotence disabled. With
 * more than 10,000 partitions, it probes only evenly spaced partitions of the last topic, because brokers learn of
 * topics in order.
 *
 * <p>Apache Kafka reports a leader before the leader accepts writes (KAFKA-15591). An idempotent producer that starts
 * in this window can lose its first batch and then fail permanently with an out-of-order sequence. Stateless; blocks.
 */
public final class PartitionReadiness {
    private static final int MAX_PROBES = 10_000;
    private static final int MANY_IN_A_TOPIC = 100_000;
    private static final byte[] BYTE = new byte[1];

    private PartitionReadiness() {}

    /**
     * Waits until the topics accept writes.
     *
     * @return the seconds waited
     * @throws KafkaException with the first send error
     */
    public static double await(Brokers brokers, LoadTopics topics) {
        long startedNs = System.nanoTime();
        SendFailures failures = new SendFailures();
        try (LoadProducer producer = producer(brokers, topics)) {
            int last = topics.topics() - 1;
            boolean all = topics.partitions() <= MAX_PROBES;
            int from = all ? 0 : last * topics.perTopic();
            int stride = Math.max(1, (topics.partitions() - from) / MAX_PROBES);
            for (int i = from; i < topics.partitions(); i += stride) {
                producer.send(topics.topicOf(i), topics.partitionOf(i), BYTE, failures);
            }
            producer.flush();
        }
        failures.throwIfAny("the new partitions do not accept records");
        return (System.nanoTime() - startedNs) / 1e9;
    }

    /** Uses Braid's producer for huge topics, as kafka-clients needs several hundred bytes per partition. */
    private static LoadProducer producer(Brokers brokers, LoadTopics topics) {
        ProducerSettings settings = ProducerSettings.of(brokers);
        if (topics.perTopic() >= MANY_IN_A_TOPIC) {
            return ClientKind.BRAID.producer(settings);
        }
        return ClientKind.KAFKA.producer(
                settings.with(Map.of("enable.idempotence", "false", "linger.ms", "0", "batch.size", "512")));
    }
}
