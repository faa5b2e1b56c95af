package io.braid.chaos.load;

import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.LoadProducer;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Creates kafka-clients producers and consumers. Only delivery.timeout.ms is long: if it expires for an in-flight
 * batch, the Java producer bumps its epoch and resends the following batches with new sequence numbers
 * (Sender.failBatch, TransactionManager.handleFailedBatch). That creates duplicates that no broker can detect.
 */
final class KafkaLibrary implements ClientLibrary {

    @Override
    public LoadProducer producer(LoadPlan plan, String name) {
        Map<String, Object> settings = common(plan, name);
        settings.put("acks", "all");
        settings.put("enable.idempotence", true);
        settings.put("linger.ms", 5);
        settings.put("delivery.timeout.ms", 900_000);
        settings.put("max.block.ms", 10_000);
        settings.putAll(plan.producerSettings());
        return LoadProducer.of(new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer()));
    }

    @Override
    public LoadConsumer reader(LoadPlan plan, String name) {
        return consumer(reading(plan, name), true);
    }

    @Override
    public LoadConsumer member(LoadPlan plan, String name, String group, String protocol, boolean leaves) {
        Map<String, Object> settings = reading(plan, name);
        settings.put("auto.offset.reset", "earliest");
        settings.put("group.id", group);
        settings.put("group.protocol", protocol);
        if (protocol.equals("classic")) {
            settings.put("session.timeout.ms", 6_000);
            settings.put("heartbeat.interval.ms", 1_000);
        }
        return consumer(settings, leaves);
    }

    private static LoadConsumer consumer(Map<String, Object> settings, boolean leaves) {
        return LoadConsumer.of(
                new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()), leaves);
    }

    private static Map<String, Object> reading(LoadPlan plan, String name) {
        Map<String, Object> settings = common(plan, name);
        settings.put("enable.auto.commit", false);
        settings.put("auto.offset.reset", "none");
        settings.put("max.poll.records", 2000);
        settings.put("default.api.timeout.ms", 15_000);
        return settings;
    }

    private static Map<String, Object> common(LoadPlan plan, String name) {
        Map<String, Object> settings = plan.brokers().forKafka();
        settings.put("client.id", name);
        settings.put("request.timeout.ms", 8_000);
        settings.put("metadata.max.age.ms", 10_000);
        settings.put("reconnect.backoff.max.ms", 500);
        return settings;
    }
}
