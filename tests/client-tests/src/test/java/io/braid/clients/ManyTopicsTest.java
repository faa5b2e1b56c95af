package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.client.consumer.RebalanceListener;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.braid.protocol.watch.WatchApi;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests clients with more topics than fit in a metadata watch. */
@Tag("release")
class ManyTopicsTest {
    private static final int BEYOND = 2_000;
    private static final List<String> NAMES = IntStream.range(0, WatchApi.MAX_TOPICS + BEYOND)
            .mapToObj(i -> "many-" + i)
            .toList();
    private static final int CREATED_AT_ONCE = 5_500;
    private static final long BYTES_OF_A_TOPIC = 1_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private static Path data;

    private static BraidServer server;

    @BeforeAll
    static void start() throws Exception {
        server = BraidServer.start(data);
        for (int from = 0; from < NAMES.size(); from += CREATED_AT_ONCE) {
            create(NAMES.subList(from, Math.min(NAMES.size(), from + CREATED_AT_ONCE)));
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static void create(List<String> names) throws Exception {
        try (Admin admin = admin()) {
            admin.createTopics(names.stream()
                            .map(name -> new NewTopic(name, Optional.of(1), Optional.empty()))
                            .toList())
                    .all()
                    .get();
        }
    }

    private static Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", server.bootstrap()));
    }

    private static Producer<String, String> producer() {
        return Producer.builder(server.bootstrap(), Serializer.string(), Serializer.string())
                .build();
    }

    private static Consumer<String, String> consumer(String group) {
        var builder = Consumer.builder(server.bootstrap(), Deserializer.string(), Deserializer.string())
                .offsetReset(OffsetReset.earliest());
        return (group.isEmpty() ? builder : builder.group(group)).build();
    }

    /** Sends on the client's event loop, where a send fails instead of blocking if its topic is unknown. */
    private static void sendToAll(Producer<String, String> producer) throws Exception {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        producer.prepare(NAMES)
                .thenRun(() -> NAMES.forEach(name -> sent.add(producer.send(new ProducerRecord<>(name, null, name)))))
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void preparedTopicsAcceptRecordsImmediatelyAndAreReleasedTogether() throws Exception {
        try (Producer<String, String> producer = producer()) {
            sendToAll(producer);
            assertThat(producer.routing().topicCount()).isEqualTo(NAMES.size());
        }
        try (Consumer<String, String> consumer = consumer("")) {
            consumer.assign(
                    NAMES.stream().map(name -> new TopicPartition(name, 0)).toList());
            Set<String> read = new HashSet<>();
            await(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
                return read.containsAll(NAMES);
            });

            consumer.assign(List.of(new TopicPartition(NAMES.get(0), 0)));
            await(() -> consumer.routing().topicCount() == 1);
        }
    }

    /**
     * Measures the memory freed by closing a producer, because the node and earlier tests share the heap. Takes the
     * minimum of several runs, because other garbage may be freed at the same time.
     */
    @Test
    void knownTopicUsesLittleMemory() throws Exception {
        long least = Long.MAX_VALUE;
        for (int attempt = 0; attempt < 3; attempt++) {
            Producer<String, String> producer = producer();
            producer.prepare(NAMES).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            long known = heap();
            producer.close();
            producer = null;
            least = Math.min(least, known - heap());
        }
        assertThat(least).as("bytes for %s topics", NAMES.size()).isLessThan(NAMES.size() * BYTES_OF_A_TOPIC);
    }

    /** The watch does not cover the topic, so a rejected record must trigger the refresh. */
    @Test
    void recreatedUnwatchedTopicIsFound() throws Exception {
        String last = NAMES.get(NAMES.size() - 1);
        try (Producer<String, String> producer = producer()) {
            producer.prepare(NAMES).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            try (Admin admin = admin()) {
                admin.deleteTopics(List.of(last)).all().get();
            }
            create(List.of(last));

            assertThat(producer.send(new ProducerRecord<>(last, null, last))
                            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .offset())
                    .isZero();
        }
    }

    @Test
    void revokedTopicsLeaveTheRoutingTable() throws Exception {
        create(IntStream.range(0, 8).mapToObj(i -> "shared-" + i).toList());
        try (Consumer<String, String> one = consumer("sharing");
                Consumer<String, String> other = consumer("sharing")) {
            one.subscribeMatching("shared-.*", new RebalanceListener() {});
            await(() -> {
                one.poll(Duration.ofMillis(50));
                return one.routing().topicCount() == 8;
            });

            other.subscribeMatching("shared-.*", new RebalanceListener() {});
            await(() -> {
                one.poll(Duration.ofMillis(50));
                other.poll(Duration.ofMillis(50));
                Set<String> left = one.assignment().topicNames();
                return left.size() < 8 && one.routing().topics().equals(left);
            });
        }
    }

    private static void await(BooleanSupplier condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(TIMEOUT)
                .until(condition::getAsBoolean);
    }

    /** Returns the used heap after a full garbage collection. */
    private static long heap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
