package io.braid.simulation.queues;

import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.ShareConsumer;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.kernel.SimProcess;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A process with Braid's or Kafka's share consumer. In a group with default settings, it also has the defaults and accepts everything. */
final class QueueWorker extends Actor {
    private final QueueGroup group;
    private final boolean braid;
    private final boolean defaults;
    private final String name;
    private final SeededRandom random;
    private SimProcess process;
    private boolean closing;
    private boolean disturbed;

    /** Whether the current Kafka consumer has renewed a lock. */
    private boolean renewed;

    /** Whether its last poll has returned a record twice, after the first lock had expired. */
    private boolean repeated;

    QueueWorker(Cluster cluster, QueueGroup group, boolean braid) {
        super(cluster);
        this.group = group;
        this.braid = braid;
        defaults = group.settings.isEmpty();
        name = group.name + (braid ? "-braid" : "-kafka");
        random = world.random(name);
    }

    void start() {
        closing = false;
        process = world.spawn(name, braid ? this::runBraid : this::runKafka);
        // Kafka's consumer repeats a failed fetch without a backoff, which would dominate the run.
        if (!braid) {
            process.starve("", 20_000);
        }
    }

    void close() throws Exception {
        closing = true;
        world.await(name + " to close", () -> !process.isAlive());
    }

    /** Pauses, kills or closes the worker for a while. */
    void disturb(SeededRandom choices) throws Exception {
        if (disturbed) {
            return;
        }
        disturbed = true;
        // With the default session timeout, the run would be idle for 45 s after a kill.
        switch (choices.below(defaults ? 2 : 4)) {
            case 0 -> process.pause();
            case 1 -> close();
            default -> process.kill();
        }
        Thread.sleep(choices.between(10, 8_000));
        if (process.isAlive()) {
            process.resume();
        } else {
            start();
        }
        disturbed = false;
    }

    private AcknowledgeType work() throws InterruptedException {
        if (defaults || !world.isWriting()) {
            return AcknowledgeType.ACCEPT;
        }
        if (random.oneIn(group.isLight() ? 50 : 500)) {
            Thread.sleep(random.between(500, 3_000));
        }
        return random.oneIn(10)
                ? random.pick(List.of(
                        AcknowledgeType.RELEASE,
                        AcknowledgeType.RELEASE,
                        AcknowledgeType.REJECT,
                        AcknowledgeType.RENEW))
                : AcknowledgeType.ACCEPT;
    }

    private void runBraid() throws InterruptedException {
        try (var consumer = ShareConsumer.builder(cluster.bootstrap(), Deserializer.string(), Deserializer.string())
                .group(group.name)
                .concurrency(defaults ? 1 : 2)
                .build()) {
            consumer.subscribe(group.subscription, delivery -> {
                switch (work()) {
                    case RELEASE -> delivery.release();
                    case REJECT -> delivery.reject();
                    case RENEW -> Thread.sleep(1_500); // The consumer renews the lock by itself.
                    case ACCEPT -> {}
                }
            });
            while (!closing) {
                Thread.sleep(500);
            }
        }
    }

    private void runKafka() throws InterruptedException {
        Map<String, Object> settings = cluster.clientSettings("group.id=" + group.name);
        if (!defaults) {
            settings.put("share.acknowledgement.mode", "explicit");
        }
        if (!defaults && group.isLight()) {
            settings.put("share.acquire.mode", random.pick(List.of("record_limit", "batch_optimized")));
            settings.put("max.poll.records", random.pick(List.of(3, 500)));
            settings.put("fetch.max.bytes", random.pick(List.of(10_000, 1 << 20)));
            settings.put("fetch.min.bytes", random.pick(List.of(1, 1, 1_000)));
        }
        while (!closing) {
            try {
                consume(settings);
            } catch (IllegalStateException e) {
                // After a renewal, Kafka's consumer can demand the acknowledgment of a record that the last poll did
                // not return. It also cannot acknowledge the second copy of a record.
                world.check(
                        (renewed || repeated)
                                && String.valueOf(e.getMessage()).startsWith("All records must be acknowledged"),
                        "nothing throws",
                        e::toString);
                world.tally.count("share consumers replaced");
            }
        }
    }

    private void consume(Map<String, Object> settings) throws InterruptedException {
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            renewed = false;
            repeated = false;
            consumer.subscribe(group.subscription);
            while (!closing) {
                try {
                    poll(consumer);
                } catch (KafkaException e) {
                    world.log("poll failed: " + e);
                }
                // Larger deliveries need fewer events.
                Thread.sleep(world.isWriting() ? random.between(300, 1_200) : 1);
            }
        }
    }

    private void poll(KafkaShareConsumer<String, String> consumer) throws InterruptedException {
        var records = consumer.poll(Duration.ofSeconds(1));
        Map<List<Object>, Optional<Short>> deliveryCounts = new HashMap<>();
        repeated = false;
        for (var record : records) {
            var earlier = deliveryCounts.put(
                    List.of(record.topic(), record.partition(), record.offset()), record.deliveryCount());
            repeated |= earlier != null && !earlier.equals(record.deliveryCount());
            if (!defaults) {
                AcknowledgeType type = work();
                renewed |= type == AcknowledgeType.RENEW;
                consumer.acknowledge(record, type);
            }
        }
        if (random.oneIn(3)) {
            consumer.commitAsync();
        }
    }
}
