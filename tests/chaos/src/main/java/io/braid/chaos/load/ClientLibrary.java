package io.braid.chaos.load;

import io.braid.perf.measure.load.BraidLoadConsumer;
import io.braid.perf.measure.load.BraidLoadProducer;
import io.braid.perf.measure.load.KafkaLoadConsumer;
import io.braid.perf.measure.load.KafkaLoadProducer;
import io.braid.perf.measure.load.LoadConsumer;
import io.braid.perf.measure.load.LoadProducer;
import java.time.Duration;
import java.util.Map;

/** The library of a client of the {@link Load}. */
enum ClientLibrary {
    KAFKA,
    /** Braid's clients, with consumers that fetch each partition by its offset. */
    FETCHING,
    /** Braid's clients, with consumers that scan every topic. */
    SCANNING;

    /**
     * An expired record has an unknown outcome and cannot be checked. Kafka's producer also bumps its epoch and resends the
     * following batches with new sequence numbers (Sender.failBatch), which creates duplicates that no broker can detect.
     */
    private static final int DELIVERY_MS = 900_000;

    private static final Map<String, Object> WRITING =
            Map.of("acks", "all", "enable.idempotence", true, "linger.ms", 5, "delivery.timeout.ms", DELIVERY_MS);
    private static final Map<String, Object> READING = Map.of("max.poll.records", 2000);

    /** Creates an idempotent producer with acks=all, unless a planted bug overrides these settings. */
    LoadProducer producer(Clients clients, String name) {
        return this == KAFKA
                ? new KafkaLoadProducer(clients.producer(name, WRITING))
                : new BraidLoadProducer(clients.braidProducer(name, Duration.ofMillis(DELIVERY_MS))
                        .build());
    }

    /** Creates a consumer with manual assignment. */
    LoadConsumer reader(Clients clients, String name) {
        return this == KAFKA
                ? new KafkaLoadConsumer(clients.consumer(name, READING), true)
                : new BraidLoadConsumer(
                        clients.braidConsumer(name, this == SCANNING).build());
    }

    /** @param leaves whether the member leaves the group on close; otherwise its session expires */
    LoadConsumer member(Clients clients, String name, String group, String protocol, boolean leaves) {
        return this == KAFKA
                ? new KafkaLoadConsumer(clients.member(name, group, protocol, READING), leaves)
                : new BraidLoadConsumer(clients.braidMember(name, this == SCANNING, group, protocol, leaves)
                        .build());
    }
}
