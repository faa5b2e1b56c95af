import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The clients of mirror-sources.sh: Fill BOOTSTRAP STEP. "create" writes all topics, and "create-legacy" adds record formats 0
 * and 1. "refill" writes the truncated topics up to their former ends. "check" reads the promoted topics.
 */
final class Fill {
    private static final List<String> TRUNCATED = List.of("m.cut.fetched", "m.cut.promoted");
    private static final TopicPartition CONSUMED = new TopicPartition("m.ok.plain", 0);
    private static final int WIDE = 200;
    private static String bootstrap;

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            switch (args[1]) {
                case "refill" -> write(TRUNCATED, "none", 1, 10);
                case "check" -> check(admin);
                default -> create(admin, args[1].equals("create-legacy"));
            }
        }
    }

    private static void create(Admin admin, boolean legacy) throws Exception {
        List<NewTopic> topics = new ArrayList<>(List.of(topic("m.ok.wide", WIDE), topic("m.ok.empty", 2)));
        List.of(CONSUMED.topic(), "m.ok.transactional", "rate.a").forEach(name -> topics.add(topic(name, 1)));
        TRUNCATED.forEach(name -> topics.add(topic(name, 1)));
        Map<String, String> formats = legacy ? Map.of("m.ok.v0", "0.9.0", "m.ok.v1", "0.10.2") : Map.of();
        formats.forEach((name, format) -> topics.add(topic(name, 1).configs(Map.of("message.format.version", format))));
        admin.createTopics(topics).all().get();
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            write(List.of(CONSUMED.topic()), codec, 1, 20);
        }
        for (String codec : List.of("none", "gzip")) {
            write(List.copyOf(formats.keySet()), codec, 1, 20);
        }
        write(List.of("m.ok.wide"), "none", WIDE, 10); // the last batches exceed one fetch of a promotion
        write(List.of("rate.a"), "none", 1, 20 * 1024);
        write(TRUNCATED, "none", 1, 10);
        try (var producer = Clients.producer(bootstrap, Map.of("transactional.id", "fill"))) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, "m.ok.transactional", 1, 5);
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, "m.ok.transactional", 1, 7);
            producer.commitTransaction();
        }
        admin.alterConsumerGroupOffsets("readers", Map.of(CONSUMED, new OffsetAndMetadata(42))).all().get();
    }

    private static void check(Admin admin) throws Exception {
        var offsets = admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata().get();
        Clients.require(offsets.equals(Map.of(CONSUMED, new OffsetAndMetadata(42))), "the group has " + offsets);
        int committed = Clients.readAll(bootstrap, "m.ok.transactional", "read_committed").get(0).size();
        Clients.require(committed == 7, committed + " records are committed instead of 7");
        write(List.of(CONSUMED.topic()), "none", 1, 1);
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 1);
    }

    private static void write(List<String> topics, String codec, int partitions, int records) throws Exception {
        Map<String, Object> settings = Map.of("compression.type", codec, "enable.idempotence", false, "linger.ms", 1000);
        try (var producer = Clients.producer(bootstrap, settings)) {
            for (String topic : topics) {
                send(producer, topic, partitions, records);
            }
        }
    }

    /** Sends records of 1 KiB to each partition. */
    private static void send(KafkaProducer<String, String> producer, String topic, int partitions, int records)
            throws Exception {
        List<Future<?>> sent = new ArrayList<>();
        for (int i = 0; i < partitions * records; i++) {
            sent.add(producer.send(new ProducerRecord<>(topic, i % partitions, "key" + i, "v".repeat(1024))));
        }
        producer.flush();
        for (Future<?> one : sent) {
            one.get();
        }
    }
}
