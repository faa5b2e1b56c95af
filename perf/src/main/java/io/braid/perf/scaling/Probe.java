package io.braid.perf.scaling;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.ProducerSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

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
     * @throws IOException if a record fails or the timeout expires
     */
    static void run(String bootstrap, List<LoadTopics> topics, int records, Duration limit, Random random)
            throws IOException, InterruptedException {
        ProducerSettings plain = ProducerSettings.of(Brokers.at(bootstrap));
        ProducerSettings settings = new ProducerSettings(
                plain.brokers(),
                "braid-perf-probe",
                512,
                0,
                "none",
                plain.bufferBytes(),
                "all",
                limit,
                limit,
                Map.of(
                        "enable.idempotence",
                        "false",
                        "retry.backoff.max.ms",
                        "200",
                        "reconnect.backoff.max.ms",
                        "100"));
        long all = topics.stream().mapToLong(LoadTopics::partitions).sum();
        CountDownLatch open = new CountDownLatch(records);
        AtomicReference<Exception> failed = new AtomicReference<>();
        try (LoadProducer producer = ClientKind.KAFKA.producer(settings)) {
            for (int i = 0; i < records; i++) {
                long pick = (long) (random.nextDouble() * all);
                int in = 0;
                while (pick >= topics.get(in).partitions()) {
                    pick -= topics.get(in++).partitions();
                }
                LoadTopics picked = topics.get(in);
                producer.send(picked.topicOf((int) pick), picked.partitionOf((int) pick), VALUE, (offset, failure) -> {
                    if (failure != null) {
                        failed.compareAndSet(null, failure);
                    }
                    open.countDown();
                });
            }
            if (!open.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IOException(open.getCount() + " of " + records + " probe records were not acknowledged");
            }
        }
        if (failed.get() != null) {
            throw new IOException("a probe record failed: " + failed.get(), failed.get());
        }
    }
}
