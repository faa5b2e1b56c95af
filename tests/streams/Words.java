import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Produces lines of words and verifies their counts.
 *
 * <pre>
 * Words write BOOTSTRAP STOP-FILE FILE  produces to "lines" until STOP-FILE exists, then adds each word's total to FILE
 * Words check BOOTSTRAP SECONDS FILE    checks that a read_committed consumer of "counts" sees 1, 2, 3, ... up to each total
 * </pre>
 */
final class Words {
    private static final int LINES_PER_SECOND = 40;

    public static void main(String[] args) throws Exception {
        Path file = Path.of(args[3]);
        if (args[0].equals("write")) {
            write(args[1], Path.of(args[2]), file);
        } else {
            check(args[1], System.currentTimeMillis() + Long.parseLong(args[2]) * 1000, file);
        }
    }

    private static void write(String bootstrap, Path stopFile, Path file) throws Exception {
        Map<String, Long> written = Files.exists(file) ? totals(file) : new TreeMap<>();
        Random random = new Random(1);
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("enable.idempotence", "true");
        settings.put("acks", "all");
        settings.put("request.timeout.ms", "8000");
        settings.put("delivery.timeout.ms", "300000");
        settings.put("max.block.ms", "60000");
        List<Exception> failures = new ArrayList<>();
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int line = 0; !Files.exists(stopFile); line++) {
                List<String> words =
                        random.ints(3, 0, 20).mapToObj(i -> "word" + i).collect(Collectors.toList());
                words.forEach(word -> written.merge(word, 1L, Long::sum));
                producer.send(
                        new ProducerRecord<>("lines", "line" + line, String.join(" ", words)), (metadata, error) -> {
                            if (error != null) {
                                failures.add(error);
                            }
                        });
                Thread.sleep(1000 / LINES_PER_SECOND);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
        Files.write(
                file,
                written.entrySet().stream()
                        .map(e -> e.getKey() + " " + e.getValue())
                        .collect(Collectors.toList()));
    }

    private static Map<String, Long> totals(Path file) throws Exception {
        Map<String, Long> totals = new TreeMap<>();
        for (String line : Files.readAllLines(file)) {
            totals.put(line.split(" ")[0], Long.parseLong(line.split(" ")[1]));
        }
        return totals;
    }

    private static void check(String bootstrap, long deadlineMs, Path file) throws Exception {
        Map<String, Long> expected = totals(file);
        Map<String, Long> counted = new TreeMap<>();
        Properties settings = new Properties();
        settings.put("bootstrap.servers", bootstrap);
        settings.put("isolation.level", "read_committed");
        try (KafkaConsumer<String, Long> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new LongDeserializer())) {
            List<TopicPartition> all = consumer.partitionsFor("counts").stream()
                    .map(p -> new TopicPartition(p.topic(), p.partition()))
                    .collect(Collectors.toList());
            consumer.assign(all);
            consumer.seekToBeginning(all);
            while (!counted.equals(expected)) {
                if (System.currentTimeMillis() > deadlineMs) {
                    throw new IllegalStateException("timed out waiting for the counts: expected " + expected + ", counted " + counted);
                }
                for (ConsumerRecord<String, Long> record : consumer.poll(Duration.ofMillis(200))) {
                    long next = counted.merge(record.key(), 1L, Long::sum);
                    if (record.value() != next) {
                        throw new IllegalStateException(record.key() + " has count " + record.value() + " instead of "
                                + next + " at offset " + record.offset() + " of partition " + record.partition());
                    }
                }
            }
        } catch (KafkaException e) {
            throw new IllegalStateException("cannot read the counts", e);
        }
        System.out.println(expected.values().stream().mapToLong(n -> n).sum() + " words, each counted once");
    }
}
