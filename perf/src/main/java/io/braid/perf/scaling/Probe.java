package io.braid.perf.scaling;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.SendFailures;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Checks that a broker serves its partitions by writing to a random sample of them. It does not use idempotence; see
 * {@link io.braid.perf.measure.PartitionReadiness}. Stateless; blocks.
 */
final class Probe {
    private static final byte[] VALUE = new byte[16];

    private Probe() {}

    /**
     * Sends the probe records and waits for all acknowledgments.
     *
     * @param topics the topics, sampled in proportion to their partition counts
     * @param records the number of records
     * @param limit the timeout
     * @throws KafkaException if a record fails or the timeout expires
     */
    static void run(Brokers brokers, List<LoadTopics> topics, int records, Duration limit, Random random) {
        ProducerSettings settings = ProducerSettings.of(brokers)
                .with("client.id", "braid-perf-probe")
                .with("batch.size", 512)
                .with("linger.ms", 0)
                .with("enable.idempotence", false)
                .with("retry.backoff.max.ms", 200)
                .with("reconnect.backoff.max.ms", 100)
                .withTimeouts(limit);
        long all = topics.stream().mapToLong(LoadTopics::partitions).sum();
        SendFailures failures = new SendFailures();
        try (LoadProducer producer = ClientKind.KAFKA.producer(settings)) {
            for (int i = 0; i < records; i++) {
                long pick = (long) (random.nextDouble() * all);
                int in = 0;
                while (pick >= topics.get(in).partitions()) {
                    pick -= topics.get(in++).partitions();
                }
                LoadTopics picked = topics.get(in);
                producer.send(picked.topicOf((int) pick), picked.partitionOf((int) pick), VALUE, failures);
            }
            producer.flush();
        }
        failures.throwIfAny("a probe record failed");
    }
}
