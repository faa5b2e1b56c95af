package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.HandlerOptions;
import io.braid.client.consumer.HistoryOptions;
import io.braid.client.consumer.KeyHistory;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.PartitionSet;
import io.braid.client.producer.AppendConflictException;
import io.braid.client.producer.CompressionCodec;
import io.braid.client.producer.KeyAppendResult;
import io.braid.client.producer.KeyConflictException;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.RecordMetadata;
import io.braid.client.producer.Serializer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the examples in docs/guides/clients.md compile, run, and match this source. */
class DocumentedExamplesTest {
    @TempDir
    Path directory;

    private static void produce(String bootstrap) throws ExecutionException, InterruptedException {
        // begin
        try (Producer<String, String> producer = Producer.builder(bootstrap, Serializer.string(), Serializer.string())
                .compression(CompressionCodec.LZ4)
                .build()) {
            CompletableFuture<RecordMetadata> sent = producer.send(new ProducerRecord<>("orders", "key", "value"));
            RecordMetadata at = sent.get();
            System.out.println(at.partition() + " " + at.offset());

            producer.send(new ProducerRecord<>("orders", "key", "other"), (metadata, failure) -> {
                if (failure != null) {
                    System.err.println(failure);
                }
            });
            producer.flush();
        }
        // end
    }

    /** Ships an order, unless another writer has decided on it since it was read. */
    private static String ship(Producer<String, String> producer, long end) throws InterruptedException {
        String outcome;
        // begin
        try {
            producer.sendIfEndIs(end, new ProducerRecord<>("order.1", "event", "shipped"))
                    .get();
            outcome = "shipped";
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof AppendConflictException conflict)) {
                throw new IllegalStateException(e.getCause());
            }
            outcome = "read on from " + end + " to " + conflict.end() + " and decide again";
        }
        // end
        return outcome;
    }

    private static void openAndClose(Producer<String, String> producer)
            throws ExecutionException, InterruptedException {
        // begin
        KeyAppendResult created = producer.sendIfAbsent(new ProducerRecord<>("accounts", "ada", "opened"))
                .get();
        try {
            producer.sendIfVersionIs(created.version(), new ProducerRecord<>("accounts", "ada", "closed"))
                    .get();
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof KeyConflictException)) {
                throw e;
            }
            System.out.println("another writer was first; read the key and decide again");
        }
        // end
    }

    private static List<ConsumerRecord<String, String>> history(Consumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> events = new ArrayList<>();
        // begin
        byte[] key = "ada".getBytes(StandardCharsets.UTF_8);
        KeyHistory<String, String> page = consumer.history("accounts", key, HistoryOptions.forward());
        events.addAll(page.records());
        while (page.more()) {
            page = consumer.history("accounts", key, HistoryOptions.forward().from(page.position()));
            events.addAll(page.records());
        }
        // end
        return events;
    }

    private static List<String> poll(String bootstrap) {
        List<String> values = new ArrayList<>();
        // begin
        try (Consumer<String, String> consumer = Consumer.builder(
                        bootstrap, Deserializer.string(), Deserializer.string())
                .group("billing")
                .offsetReset(OffsetReset.earliest())
                .build()) {
            consumer.subscribe(List.of("orders"));
            while (values.size() < 2) {
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                    values.add(record.value());
                }
            }
        } // what was read is committed here
        // end
        return values;
    }

    private static void handle(String bootstrap, Queue<String> values) throws InterruptedException {
        CountDownLatch two = new CountDownLatch(2);
        // begin
        try (Consumer<String, String> consumer = Consumer.builder(
                        bootstrap, Deserializer.string(), Deserializer.string())
                .group("shipping")
                .offsetReset(OffsetReset.earliest())
                .build()) {
            consumer.subscribe(
                    List.of("orders"),
                    record -> {
                        values.add(record.key() + "=" + record.value());
                        two.countDown();
                    },
                    HandlerOptions.defaults().withParallelism(8));
            two.await();
        }
        // end
    }

    private static Map<TopicPartition, Long> assigned(String bootstrap) {
        Map<TopicPartition, Long> positions = new HashMap<>();
        // begin
        try (Consumer<byte[], String> consumer = Consumer.builder(
                        bootstrap, Deserializer.bytes(), Deserializer.ofBytes(new StringDeserializer()::deserialize))
                .build()) {
            int count = consumer.partitionCount("orders");
            consumer.assign(PartitionSet.range("orders", Uuid.ZERO_UUID, 0, count));
            for (TopicPartition partition : consumer.assignment().toTopicPartitions()) {
                consumer.seekToBeginning(List.of(partition));
                positions.put(partition, consumer.position(partition));
            }
        }
        // end
        return positions;
    }

    @Test
    void theExamplesRun() throws Exception {
        try (BraidServer server = BraidServer.start(directory)) {
            produce(server.bootstrap());
            try (Producer<String, String> producer = Producer.builder(
                            server.bootstrap(), Serializer.string(), Serializer.string())
                    .build()) {
                assertThat(ship(producer, 0)).isEqualTo("shipped");
                assertThat(ship(producer, 0)).isEqualTo("read on from 0 to 1 and decide again");
                try (Admin admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()))) {
                    NewTopic accounts = new NewTopic("accounts", 1, (short) 1).configs(Map.of("key.index", "true"));
                    admin.createTopics(List.of(accounts)).all().get();
                }
                openAndClose(producer);
            }
            try (Consumer<String, String> consumer = Consumer.builder(
                            server.bootstrap(), Deserializer.string(), Deserializer.string())
                    .build()) {
                assertThat(history(consumer)).extracting(ConsumerRecord::value).containsExactly("opened", "closed");
            }
            Queue<String> handled = new ConcurrentLinkedQueue<>();
            handle(server.bootstrap(), handled);

            assertThat(poll(server.bootstrap())).containsExactly("value", "other");
            assertThat(handled).containsExactly("key=value", "key=other");
            assertThat(assigned(server.bootstrap()).values()).isNotEmpty().containsOnly(0L);
        }
    }

    @Test
    void documentationMatchesTheExamples() throws Exception {
        Path sources = Path.of("src/test/java/io/braid/clients");
        List<String> lines = new ArrayList<>(Files.readAllLines(sources.resolve("DocumentedExamplesTest.java")));
        lines.addAll(Files.readAllLines(sources.resolve("ExactlyOnceExample.java")));
        String page = words(Files.readString(Path.of("../../docs/guides/clients.md")));
        List<String> example = new ArrayList<>();
        boolean inside = false;
        int examples = 0;
        for (String line : lines) {
            if (inside && line.equals("        // end")) {
                assertThat(page).contains(words(String.join("\n", example)));
                example.clear();
                inside = false;
                examples++;
            }
            if (inside) {
                example.add(line);
            }
            inside |= line.equals("        // begin");
        }
        assertThat(examples).isEqualTo(8);
    }

    private static String words(String text) {
        return text.replaceAll("\\s+", " ").replace("( ", "(").trim();
    }
}
