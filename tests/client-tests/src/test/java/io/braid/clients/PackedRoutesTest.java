package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.watch.WatchApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the topics of a producer whose metadata watch is full. */
@Timeout(120)
class PackedRoutesTest {
    private static final int CREATED_AT_ONCE = 5_000;

    @TempDir
    private static Path data;

    private static BraidServer server;
    private static Admin admin;
    private static Producer<String, String> producer;

    @BeforeAll
    static void start() throws Exception {
        server = BraidServer.start(data);
        admin = Admin.create(Map.of("bootstrap.servers", server.bootstrap()));
        List<String> names = IntStream.range(0, WatchApi.MAX_TOPICS + 10)
                .mapToObj(i -> "t" + i)
                .toList();
        for (int from = 0; from < names.size(); from += CREATED_AT_ONCE) {
            create(names.subList(from, Math.min(names.size(), from + CREATED_AT_ONCE)));
        }
        producer = Producer.builder(server.bootstrap(), Serializer.string(), Serializer.string())
                .build();
        producer.prepare(names).get();
    }

    @AfterAll
    static void stop() {
        producer.close();
        admin.close();
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"t20001", "created-automatically"})
    void packedTopicKeepsItsSequenceAndIsListed(String topic) throws Exception {
        RoutingTable before = producer.routing();
        assertThat(List.of(send(topic), send(topic), send(topic))).containsExactly(0L, 1L, 2L);
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, null, "v");
        assertThat(producer.sendIfEndIs(3, List.of(record, record)).get()).hasSize(2);
        RoutingTable after = producer.routing();
        assertThat(after.brokers()).containsKey(after.leader(after.topic(topic).orElseThrow(), 0));
        assertThat(after.topics().containsAll(before.topics())).isTrue();
    }

    @Test
    void recreatedTopicIsFound() throws Exception {
        create(List.of("recreated"));
        send("recreated");

        admin.deleteTopics(List.of("recreated")).all().get();
        create(List.of("recreated"));

        assertThat(send("recreated")).isZero();
    }

    @Test
    void grownTopicIsTrackedAndKeepsItsSequence() throws Exception {
        create(List.of("grown"));
        send("grown");

        admin.createPartitions(Map.of("grown", NewPartitions.increaseTo(2)))
                .all()
                .get();

        assertThat(send("grown", 1)).isZero();
        assertThat(send("grown")).isEqualTo(1);
        assertThat(producer.partitionCount("grown")).isEqualTo(2);
    }

    @Test
    void idleTopicsFollowTheirChanges() throws Exception {
        assertThat(producer.partitionCount("t20005")).isEqualTo(1);

        for (int count : List.of(2, 3)) { // The topic is packed at first, and then tracked.
            admin.createPartitions(Map.of("t20005", NewPartitions.increaseTo(count)))
                    .all()
                    .get();
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> producer.partitionCount("t20005") == count);
        }

        admin.deleteTopics(List.of("t20005")).all().get();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> producer.routing().topic("t20005").isEmpty());
    }

    @Test
    void overlongNameFailsOnlyItsOwnRecord() throws Exception {
        assertThatThrownBy(() -> send("x".repeat(250))).hasCauseInstanceOf(InvalidTopicException.class);
        assertThat(send("valid")).isZero();
    }

    private static long send(String topic) throws Exception {
        return send(topic, 0);
    }

    private static long send(String topic, int partition) throws Exception {
        return producer.send(new ProducerRecord<>(topic, partition, null, "v"))
                .get()
                .offset();
    }

    private static void create(List<String> names) throws Exception {
        admin.createTopics(names.stream()
                        .map(name -> new NewTopic(name, 1, (short) 1))
                        .toList())
                .all()
                .get();
    }
}
