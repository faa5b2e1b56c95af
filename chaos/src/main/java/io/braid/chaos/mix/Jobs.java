package io.braid.chaos.mix;

import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;

/** Writes the records that give the queues keys to order and delays to wait for. */
final class Jobs implements Workload {
    private static final int KEYS = 24;
    private static final int SHORT_DELAY_MS = 2_000;
    private static final int LONG_DELAY_MS = 600_000;

    private final MixClients clients;
    private final Random random;
    private final int minDelayMs;

    /** @param delaysIgnored whether the queues ignore delays; long ones then cost no time, and expose that even to slow workers */
    Jobs(MixClients clients, Random random, boolean delaysIgnored) {
        this.clients = clients;
        this.random = random;
        this.minDelayMs = delaysIgnored ? LONG_DELAY_MS : SHORT_DELAY_MS;
    }

    @Override
    public String name() {
        return "jobs";
    }

    @Override
    public void run() throws InterruptedException {
        KafkaProducer<byte[], byte[]> producer =
                clients.producer(name(), MixClients.Route.DIRECT, Map.of("delivery.timeout.ms", Integer.MAX_VALUE));
        try {
            int partitions = producer.partitionsFor(MixTopics.JOBS).size();
            while (!clients.stopping()) {
                int key = random.nextInt(KEYS);
                for (int left = 1 + random.nextInt(3); left > 0; left--) {
                    RecordWrite write = new RecordWrite(clients, name(), MixTopics.JOBS, key % partitions);
                    if (random.nextInt(4) > 0) {
                        write.orderBy("job-" + key);
                    }
                    if (random.nextInt(6) == 0) {
                        write.delayBy(minDelayMs + random.nextInt(SHORT_DELAY_MS));
                    }
                    var unused = write.send(producer);
                }
                Thread.sleep(random.nextInt(400));
            }
        } finally {
            producer.close(Duration.ofSeconds(15));
        }
    }
}
