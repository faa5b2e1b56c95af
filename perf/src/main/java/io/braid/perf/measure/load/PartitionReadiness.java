package io.braid.perf.measure.load;

import io.braid.perf.measure.Brokers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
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

    /** Waits until the topics accept writes, or throws a KafkaException with the first send error. */
    public static void await(Brokers brokers, LoadTopics topics) {
        int from = topics.partitions() <= MAX_PROBES ? 0 : (topics.topics() - 1) * topics.perTopic();
        int stride = Math.max(1, (topics.partitions() - from) / MAX_PROBES);
        // kafka-clients needs several hundred bytes per partition.
        ClientKind client = topics.perTopic() >= MANY_IN_A_TOPIC ? ClientKind.BRAID : ClientKind.KAFKA;
        ProducerSettings settings = client == ClientKind.BRAID ? ProducerSettings.of(brokers) : probeSettings(brokers);
        settings.send(client, "the new partitions do not accept records", (producer, failures) -> {
            for (int i = from; i < topics.partitions(); i += stride) {
                producer.send(topics.topicOf(i), topics.partitionOf(i), BYTE, failures);
            }
        });
    }

    /**
     * Checks that a broker serves its partitions by writing to a random sample of them.
     *
     * @param topics the topics, sampled in proportion to their partition counts
     * @throws KafkaException if a record fails or the timeout expires
     */
    public static void probe(Brokers brokers, List<LoadTopics> topics, int records, Duration timeout, Random random) {
        ProducerSettings settings = probeSettings(brokers)
                .with("client.id", "braid-perf-probe")
                .with("retry.backoff.max.ms", 200)
                .with("reconnect.backoff.max.ms", 100)
                .withTimeouts(timeout);
        long all = topics.stream().mapToLong(LoadTopics::partitions).sum();
        settings.send(ClientKind.KAFKA, "a probe record failed", (producer, failures) -> {
            for (int i = 0; i < records; i++) {
                int pick = (int) (random.nextDouble() * all);
                int in = 0;
                while (pick >= topics.get(in).partitions()) {
                    pick -= topics.get(in++).partitions();
                }
                producer.send(topics.get(in).topicOf(pick), topics.get(in).partitionOf(pick), new byte[16], failures);
            }
        });
    }

    /** Returns the settings of a kafka-clients producer that sends each probe record immediately. */
    private static ProducerSettings probeSettings(Brokers brokers) {
        return ProducerSettings.of(brokers)
                .with(Map.of("enable.idempotence", "false", "linger.ms", "0", "batch.size", "512"));
    }
}
