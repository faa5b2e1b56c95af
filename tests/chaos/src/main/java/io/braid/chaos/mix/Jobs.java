package io.braid.chaos.mix;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;

/** Writes the records that give the queues keys to order and delays to wait for. */
final class Jobs extends MixWorkload {
    private static final int KEYS = 24;
    private static final int SHORT_DELAY_MS = 2_000;
    private static final int LONG_DELAY_MS = 600_000;

    private final int minDelayMs;

    /** @param delaysIgnored whether the queues ignore delays; long ones then cost no time, and expose that even to slow workers */
    Jobs(Route route, String name, boolean delaysIgnored) {
        super(route, name);
        this.minDelayMs = delaysIgnored ? LONG_DELAY_MS : SHORT_DELAY_MS;
    }

    @Override
    public void run() throws InterruptedException {
        KafkaProducer<byte[], byte[]> producer =
                clients.producer(name, Map.of("delivery.timeout.ms", Integer.MAX_VALUE));
        try {
            int partitions = producer.partitionsFor(MixTopics.JOBS).size();
            while (!stopping()) {
                int key = random.nextInt(KEYS);
                for (int left = 1 + random.nextInt(3); left > 0; left--) {
                    RecordWrite write = write(MixTopics.JOBS, key % partitions);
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
