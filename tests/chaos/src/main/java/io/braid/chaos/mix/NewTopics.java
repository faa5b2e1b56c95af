package io.braid.chaos.mix;

import io.braid.chaos.history.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;

/**
 * Writes to one new topic after another with several batches in flight, like an application with a topic per order.
 * Short retry backoffs let the first batches reach a leader that does not know the topic yet.
 */
final class NewTopics extends MixWorkload {
    private static final int RECORDS = 6;

    private int created;

    NewTopics(Route route, String name) {
        super(route, name);
    }

    @Override
    public void run() throws InterruptedException {
        // When the delivery timeout expires, the Java producer can write duplicates that no broker can detect.
        KafkaProducer<byte[], byte[]> producer = clients.producer(
                name,
                Map.of(
                        "delivery.timeout.ms", Integer.MAX_VALUE,
                        "linger.ms", 0,
                        "batch.size", 100,
                        "retry.backoff.ms", 5,
                        "retry.backoff.max.ms", 200));
        try {
            while (!stopping()) {
                String topic = MixTopics.PREFIX + name + "." + created++;
                producer.partitionsFor(topic);
                CompletableFuture<Outcome> last = CompletableFuture.completedFuture(Outcome.OK);
                for (int i = 0; i < RECORDS; i++) {
                    last = write(topic, 0).send(producer);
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
