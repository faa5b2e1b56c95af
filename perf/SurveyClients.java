import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Writes or reads a file's lines with default settings for survey.py, and prints the seconds: BOOTSTRAP JOB TOPIC FILE */
public final class SurveyClients {
    private SurveyClients() {}

    public static void main(String[] arguments) throws Exception {
        String bootstrap = arguments[0];
        String topic = arguments[2];
        List<String[]> lines = Files.readAllLines(Path.of(arguments[3])).stream()
                .map(line -> line.split("\t"))
                .toList();
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                "g" + System.nanoTime(),
                "auto.offset.reset",
                "earliest",
                "group.protocol",
                "consumer");
        List<Future<?>> sends = new ArrayList<>();
        long startNs = System.nanoTime();
        switch (arguments[1]) {
            case "braid-produce" -> {
                try (var producer = Producer.builder(bootstrap, Serializer.string(), Serializer.string())
                        .build()) {
                    lines.forEach(line -> sends.add(producer.send(new ProducerRecord<>(topic, line[0], line[1]))));
                }
            }
            case "kafka-produce" -> {
                try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                    lines.forEach(line -> sends.add(producer.send(
                            new org.apache.kafka.clients.producer.ProducerRecord<>(topic, line[0], line[1]))));
                }
            }
            case "braid-consume" -> {
                try (var consumer = Consumer.builder(bootstrap, Deserializer.string(), Deserializer.string())
                        .group((String) config.get("group.id"))
                        .offsetReset(OffsetReset.earliest())
                        .build()) {
                    consumer.subscribe(List.of(topic));
                    read(lines.size(), () -> consumer.poll(Duration.ofSeconds(1)));
                }
            }
            case "kafka-consume" -> {
                try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
                    consumer.subscribe(List.of(topic));
                    read(lines.size(), () -> consumer.poll(Duration.ofSeconds(1)));
                }
            }
            default -> throw new IllegalArgumentException("unknown job " + arguments[1]);
        }
        for (Future<?> send : sends) {
            send.get();
        }
        System.out.println((System.nanoTime() - startNs) / 1e9);
    }

    private static void read(int records, Supplier<Iterable<?>> poll) {
        for (int left = records; left > 0; ) {
            for (Object unused : poll.get()) {
                left--;
            }
        }
    }
}
