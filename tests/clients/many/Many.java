import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;

/**
 * kafka-clients: Many HOST:PORT create|write|list|read partitions|topics COUNT.
 * The create action creates and fills the topics that all clients use.
 */
public final class Many {
    private static final int RECORDS = 100;
    private static final int TOPICS_PER_REQUEST = 5_000;

    private final Properties settings = new Properties();
    private final boolean wide;
    private final int count;

    private Many(String bootstrap, boolean wide, int count) {
        this.wide = wide;
        this.count = count;
        settings.put("bootstrap.servers", bootstrap);
        for (String part : List.of("key", "value")) {
            settings.put(part + ".serializer", "org.apache.kafka.common.serialization.StringSerializer");
            settings.put(part + ".deserializer", "org.apache.kafka.common.serialization.StringDeserializer");
        }
    }

    public static void main(String[] args) throws Exception {
        Many many = new Many(args[0], args[2].equals("partitions"), Integer.parseInt(args[3]));
        switch (args[1]) {
            case "create" -> {
                many.create();
                many.write();
            }
            case "write" -> many.write();
            case "list" -> many.list();
            default -> many.read();
        }
        System.exit(0);
    }

    private String topic(int number) {
        return "many-" + count + (wide ? "" : "-" + number);
    }

    private void create() throws Exception {
        try (Admin admin = Admin.create(settings)) {
            int topics = wide ? 1 : count;
            for (int from = 0; from < topics; from += TOPICS_PER_REQUEST) {
                List<NewTopic> batch = new ArrayList<>();
                for (int i = from; i < Math.min(topics, from + TOPICS_PER_REQUEST); i++) {
                    batch.add(new NewTopic(topic(i), Optional.of(wide ? count : 1), Optional.empty()));
                }
                for (var created : admin.createTopics(batch).values().values()) {
                    try {
                        created.get();
                    } catch (java.util.concurrent.ExecutionException e) {
                        if (!(e.getCause() instanceof TopicExistsException)) {
                            throw e;
                        }
                    }
                }
            }
        }
    }

    private void write() throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(settings)) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < RECORDS; i++) {
                int at = i * (count / RECORDS);
                sent.add(producer.send(new ProducerRecord<>(topic(at), wide ? at : 0, null, "value " + i)));
            }
            for (Future<?> future : sent) {
                future.get();
            }
        }
    }

    private void list() throws Exception {
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(settings)) {
            long found = wide
                    ? consumer.partitionsFor(topic(0)).size()
                    : consumer.listTopics().keySet().stream()
                            .filter(name -> name.startsWith(topic(0).replaceAll("0$", "")))
                            .count();
            if (found != count) {
                throw new IllegalStateException("found " + found);
            }
        }
    }

    private void read() {
        settings.put("group.id", "many-java-" + System.nanoTime());
        settings.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> consumer = new KafkaConsumer<>(settings)) {
            if (wide) {
                consumer.subscribe(List.of(topic(0)));
            } else {
                consumer.subscribe(Pattern.compile("many-" + count + "-.*"));
            }
            for (int read = 0; read < RECORDS; ) {
                read += consumer.poll(Duration.ofMillis(500)).count();
            }
            Runtime.getRuntime().halt(0); // exclude leaving the group from the measurement
        }
    }
}
