import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The producers and consumers of the migration test. */
final class Clients {
    static final Duration POLL = Duration.ofMillis(100);
    static final Duration LIMIT = Duration.ofMinutes(2);

    static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("request.timeout.ms", "8000");
        settings.put("delivery.timeout.ms", "300000");
        settings.put("max.block.ms", "300000");
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(String bootstrap, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("enable.auto.commit", "false");
        settings.put("fetch.max.wait.ms", "50");
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** Reads a topic from its start to its end, and returns the records by partition. */
    static Map<Integer, List<ConsumerRecord<String, String>>> readAll(
            String bootstrap, String topic, String isolation) {
        Map<Integer, List<ConsumerRecord<String, String>>> records = new TreeMap<>();
        try (KafkaConsumer<String, String> consumer = consumer(bootstrap, Map.of("isolation.level", isolation))) {
            List<TopicPartition> all = consumer.partitionsFor(topic).stream()
                    .map(p -> new TopicPartition(topic, p.partition()))
                    .toList();
            all.forEach(p -> records.put(p.partition(), new ArrayList<>()));
            consumer.assign(all);
            consumer.seekToBeginning(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all);
            long deadlineNs = System.nanoTime() + LIMIT.toNanos();
            while (all.stream().anyMatch(p -> consumer.position(p) < ends.get(p))) {
                require(System.nanoTime() < deadlineNs, "cannot read " + topic + " on " + bootstrap + " up to " + ends);
                consumer.poll(POLL).forEach(record -> records.get(record.partition()).add(record));
            }
        }
        return records;
    }

    static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException(problem);
        }
    }
}
