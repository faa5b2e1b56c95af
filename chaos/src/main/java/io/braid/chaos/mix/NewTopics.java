package io.braid.chaos.mix;

import io.braid.chaos.history.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * Writes to one new topic after another with several batches in flight, like an application with a topic per order.
 * Short retry backoffs let the first batches reach a leader that does not know the topic yet.
 */
final class NewTopics implements Workload {
    private static final int RECORDS = 6;

    private final MixClients clients;
    private final String name;
    private final MixClients.Route route;
    private final Random random;
    private int created;

    NewTopics(MixClients clients, String name, MixClients.Route route, Random random) {
        this.clients = clients;
        this.name = name;
        this.route = route;
        this.random = random;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void run() throws InterruptedException {
        // When the delivery timeout expires, the Java producer can write duplicates that no broker can detect.
        KafkaProducer<byte[], byte[]> producer = clients.producer(
                name,
                route,
                Map.of(
                        "delivery.timeout.ms", Integer.MAX_VALUE,
                        "linger.ms", 0,
                        "batch.size", 100,
                        "retry.backoff.ms", 5,
                        "retry.backoff.max.ms", 200));
        try {
            while (!clients.stopping()) {
                String topic = MixTopics.PREFIX + name + "." + created++;
                producer.partitionsFor(topic);
                CompletableFuture<Outcome> last = CompletableFuture.completedFuture(Outcome.OK);
                for (int i = 0; i < RECORDS; i++) {
                    last = new RecordWrite(clients, name, topic, 0).send(producer);
                }
                last.copy()
                        .completeOnTimeout(Outcome.INFO, 10, TimeUnit.SECONDS)
                        .join();
                Thread.sleep(random.nextInt(400));
            }
        } finally {
            producer.close(Duration.ofSeconds(15));
        }
    }
}
