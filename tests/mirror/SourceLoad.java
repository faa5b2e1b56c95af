import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Loads the source cluster until STOP-FILE exists: SourceLoad BOOTSTRAP STOP-FILE. Prints "loading" once the topics exist.
 *
 * <p>"plain" receives every codec, and the group "readers" falls behind on it. "compacted" receives updates and tombstones.
 * "transactional" receives committed and aborted transactions. "late" is created at the end, and the log
 * start offset of "trimmed" moves into the middle of batches.
 */
final class SourceLoad {
    private static String bootstrap;
    private static Path stopFile;

    public static void main(String[] args) throws Exception {
        bootstrap = args[0];
        stopFile = Path.of(args[1]);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(
                            topic("plain", 3).configs(Map.of("retention.ms", "86400000")),
                            topic("compacted", 2)
                                    .configs(Map.of(
                                            "cleanup.policy", "compact",
                                            "segment.ms", "2000",
                                            "min.cleanable.dirty.ratio", "0.01")),
                            topic("transactional", 3),
                            topic("trimmed", 1),
                            topic("lines", 4),
                            topic("counts", 4)))
                    .all()
                    .get();
            System.out.println("loading");
            List<Callable<Void>> tasks = new ArrayList<>();
            for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
                tasks.add(() -> write("plain", codec));
            }
            tasks.add(() -> write("compacted", "lz4"));
            tasks.add(() -> write("trimmed", "zstd"));
            tasks.add(() -> transact("a"));
            tasks.add(() -> transact("b"));
            tasks.add(SourceLoad::read);
            tasks.add(() -> trim(admin));
            var threads = Executors.newCachedThreadPool();
            for (Future<Void> task : threads.invokeAll(tasks)) {
                task.get();
            }
            threads.shutdown();
            createLateTopic(admin);
        }
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, (short) 3);
    }

    private static boolean running() throws InterruptedException {
        Thread.sleep(100);
        return !Files.exists(stopFile);
    }

    private static void sendSome(KafkaProducer<String, String> producer, String topic, Random random) {
        for (int i = 0; i < 20; i++) {
            String value = random.nextInt(10) == 0 ? null : ("value " + random.nextLong()).repeat(random.nextInt(8));
            var record = new ProducerRecord<>(topic, "key" + random.nextInt(200), value);
            record.headers().add("index", Integer.toString(i).getBytes(StandardCharsets.UTF_8));
            producer.send(record);
        }
    }

    private static Void write(String topic, String codec) throws InterruptedException {
        Random random = new Random(codec.hashCode());
        try (var producer = Clients.producer(bootstrap, Map.of("compression.type", codec))) {
            while (running()) {
                sendSome(producer, topic, random);
            }
        }
        return null;
    }

    private static Void transact(String id) throws InterruptedException {
        Random random = new Random(id.hashCode());
        for (boolean more = true; more; ) {
            try (var producer = Clients.producer(bootstrap, Map.of("transactional.id", id, "compression.type", "gzip"))) {
                producer.initTransactions();
                while (more) {
                    producer.beginTransaction();
                    sendSome(producer, "transactional", random);
                    sendSome(producer, "compacted", random);
                    producer.flush();
                    boolean last = !running();
                    if (random.nextInt(3) == 0) {
                        producer.abortTransaction();
                    } else {
                        producer.commitTransaction();
                    }
                    more = !last;
                }
            } catch (KafkaException e) {
                System.out.println("restarting producer " + id + " after " + e);
            }
        }
        return null;
    }

    private static Void read() throws InterruptedException {
        Map<String, Object> settings = Map.of("group.id", "readers", "auto.offset.reset", "earliest", "max.poll.records", "13");
        try (KafkaConsumer<String, String> consumer = Clients.consumer(bootstrap, settings)) {
            consumer.subscribe(List.of("plain"));
            while (running()) {
                consumer.poll(Clients.POLL);
                try {
                    consumer.commitSync();
                } catch (RetriableException | RebalanceInProgressException e) {
                    System.out.println("skipping a commit after " + e);
                }
            }
        }
        return null;
    }

    private static Void trim(Admin admin) throws InterruptedException {
        TopicPartition trimmed = new TopicPartition("trimmed", 0);
        while (running()) {
            try {
                long end = admin.listOffsets(Map.of(trimmed, OffsetSpec.latest())).all().get().get(trimmed).offset();
                admin.deleteRecords(Map.of(trimmed, RecordsToDelete.beforeOffset(end / 2 + Math.min(end, 1))))
                        .all()
                        .get();
            } catch (ExecutionException e) {
                System.out.println("skipping a deletion after " + e);
            }
            Thread.sleep(1000);
        }
        return null;
    }

    /** Creates a topic just before the cutover, which must not miss it. */
    private static void createLateTopic(Admin admin) throws Exception {
        admin.createTopics(List.of(topic("late", 2))).all().get();
        try (var producer = Clients.producer(bootstrap, Map.of("enable.idempotence", "false"))) {
            sendSome(producer, "late", new Random(1));
        }
    }
}
