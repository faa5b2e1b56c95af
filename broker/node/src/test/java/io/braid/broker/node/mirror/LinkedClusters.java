package io.braid.broker.node.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.node.Ports;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.AlterMirrorResponse;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.broker.operator.DescribeMirrorsResponse;
import io.braid.broker.operator.OperatorApis;
import io.braid.image.link.Promotion;
import io.braid.protocol.network.ProtocolClient;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A source node that requires a password from the link, and a target of three nodes with gateways. Both enforce ACLs.
 * Owned by the test thread.
 */
final class LinkedClusters implements AutoCloseable {
    static final String LINK = "east";
    static final String PASSWORD = "password-of-the-link";

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final List<String> COMMON = List.of(
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users",
            "User:ANONYMOUS;User:link;User:admin",
            "listener.security.protocol.map",
            "PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms",
            "PLAIN",
            "shards.per.pool",
            "3",
            "mirror.secret.key",
            "key-of-the-brokers",
            "offsets.topic.num.partitions",
            "3",
            "transaction.state.log.num.partitions",
            "1",
            "group.initial.rebalance.delay.ms",
            "0");

    /** A record with its position. For a record in a view, the position is that in the covered topic. */
    record Stored(String topic, int partition, long offset, String value) {
        static Stored of(ConsumerRecord<byte[], byte[]> record) {
            Map<String, String> headers = new HashMap<>();
            record.headers().forEach(header -> headers.put(header.key(), new String(header.value(), UTF_8)));
            String value = new String(record.value(), UTF_8);
            return headers.isEmpty()
                    ? new Stored(record.topic(), record.partition(), record.offset(), value)
                    : new Stored(
                            headers.get("braid.topic"),
                            Integer.parseInt(headers.get("braid.partition")),
                            Long.parseLong(headers.get("braid.offset")),
                            value);
        }
    }

    final TestNode source;
    final TestCluster<TestNode> target;
    final Admin sourceAdmin;

    private final KafkaProducer<byte[], byte[]> sourceProducer;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private boolean sourceStopped;

    LinkedClusters(Path data) throws Exception {
        source = TestNode.start(
                data.resolve("source"),
                settings(
                        // Otherwise the shared producer could create a topic again that a test has deleted.
                        "auto.create.topics.enable", "false",
                        "listeners", "PLAINTEXT://127.0.0.1:0,LOGIN://127.0.0.1:" + Ports.freePort(),
                        "listener.name.login.plain.sasl.jaas.config", PLAIN + "user_link=\"" + PASSWORD + "\";"));
        target = TestCluster.inThisJvm(
                data.resolve("target"),
                3,
                settings(
                        "listeners", "PLAINTEXT://127.0.0.1:{kafka},LOGIN://127.0.0.1:{gateway}",
                        "listener.name.login.gateway", "true",
                        "listener.name.login.plain.sasl.jaas.config",
                                PLAIN + "user_app=\"app\" user_admin=\"admin\";"));
        target.awaitLatestMetadata();
        sourceAdmin = source.admin();
        sourceProducer = source.producer();
    }

    private static String[] settings(String... own) {
        List<String> all = new ArrayList<>(COMMON);
        all.addAll(List.of(own));
        return all.toArray(String[]::new);
    }

    static Map<String, String> login(String user, String password) {
        return Map.of(
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", PLAIN + "username=\"" + user + "\" password=\"" + password + "\";");
    }

    // ---- the source

    void createAtSource(String topic, int partitions, Map<String, String> configs) throws Exception {
        sourceAdmin
                .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                .all()
                .get();
        Waits.awaitLeaders(sourceAdmin, topic);
    }

    /** Writes one record to each of a source topic's first partitions. */
    List<Stored> write(String topic, int partitions, String value) throws Exception {
        return write(sourceProducer, topic, partitions, value);
    }

    static List<Stored> write(KafkaProducer<byte[], byte[]> producer, String topic, int partitions, String value)
            throws Exception {
        List<Future<RecordMetadata>> sent = IntStream.range(0, partitions)
                .mapToObj(
                        partition -> producer.send(new ProducerRecord<>(topic, partition, null, value.getBytes(UTF_8))))
                .toList();
        List<Stored> stored = new ArrayList<>();
        for (Future<RecordMetadata> one : sent) {
            stored.add(new Stored(topic, one.get().partition(), one.get().offset(), value));
        }
        return stored;
    }

    void stopSource() {
        if (!sourceStopped) {
            sourceStopped = true;
            sourceProducer.close(Duration.ZERO);
            sourceAdmin.close(Duration.ZERO);
            source.close();
        }
    }

    // ---- the target's clients

    /** Returns the client settings of a super user. */
    Map<String, String> direct() {
        return Map.of("bootstrap.servers", target.bootstrap());
    }

    /** Returns the client settings of the user {@code app}, who has only the ACLs that the link copies. */
    Map<String, String> throughGateway() {
        Map<String, String> client = new HashMap<>(login("app", "app"));
        client.put("bootstrap.servers", target.gateway(2));
        return client;
    }

    static KafkaProducer<byte[], byte[]> producer(Map<String, String> client) {
        return new KafkaProducer<>(new HashMap<>(client), new ByteArraySerializer(), new ByteArraySerializer());
    }

    static KafkaConsumer<byte[], byte[]> consumer(Map<String, String> client, String... settings) {
        Map<String, Object> all = new HashMap<>(client);
        all.putAll(Map.of(
                "auto.offset.reset", "earliest",
                "enable.auto.commit", "false",
                "allow.auto.create.topics", "false",
                "fetch.max.wait.ms", "50"));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        return new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Reads a topic of the target from its start, and expects exactly these records. */
    void awaitRecords(String topic, List<Stored> expected, String... settings) {
        awaitRecords(direct(), topic, expected, settings);
    }

    void awaitRecords(Map<String, String> client, String topic, List<Stored> expected, String... settings) {
        List<TopicPartition> partitions = target.await(topic, partition -> partition.leader() != null).stream()
                .map(partition -> new TopicPartition(topic, partition.partition()))
                .toList();
        List<Stored> found = new ArrayList<>();
        try (var consumer = consumer(client, settings)) {
            consumer.assign(partitions);
            Waits.await(topic + " has " + expected.size() + " records").until(() -> {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> found.add(Stored.of(record)));
                return found.size() >= expected.size();
            });
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
    }

    // ---- the link

    AlterMirrorResponse attempt(AlterMirrorRequest request) {
        return (AlterMirrorResponse) call(request);
    }

    AlterMirrorResponse alter(AlterMirrorRequest request) {
        AlterMirrorResponse response = attempt(request);
        assertThat(response.error()).as(response.message()).isEqualTo(Errors.NONE);
        target.awaitLatestMetadata();
        return response;
    }

    MirrorStatus status() {
        return ((DescribeMirrorsResponse) call(new DescribeMirrorsRequest(LINK, 0, 200)))
                .links()
                .get(0);
    }

    /** Waits until a promotion is done, and returns its report. */
    List<String> awaitPromotion(long id) {
        Promotion done = Waits.await("the promotion is done")
                .until(() -> status().promotion(id).filter(Promotion::done), Optional::isPresent)
                .orElseThrow();
        target.awaitLatestMetadata();
        return done.report();
    }

    private ApiMessage call(ApiMessage request) {
        try (ProtocolClient operator = ProtocolClient.connect(
                        "127.0.0.1", target.node(1).port(), OperatorApis.CATALOG, loops)
                .join()) {
            return operator.send(request.apiKey(), (short) 0, request, Duration.ofMinutes(1))
                    .join();
        }
    }

    @Override
    public void close() throws IOException {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        target.close();
        stopSource();
    }
}
