package io.braid.junit;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's clients, from the test's own class loader. */
final class Clients {
    private Clients() {}

    static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** Writes a record to partition 0 of the topic {@code orders}, and returns its offset. */
    static long write(String bootstrap) throws ExecutionException, InterruptedException {
        try (KafkaProducer<String, String> producer = producer(bootstrap, Map.of())) {
            return producer.send(new ProducerRecord<>("orders", 0, null, "an order"))
                    .get()
                    .offset();
        }
    }
}
