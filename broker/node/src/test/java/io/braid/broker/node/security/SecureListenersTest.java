package io.braid.broker.node.security;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestNode;
import io.braid.broker.tls.TestStores;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node with several listener types, with real clients on each. */
@Timeout(180)
class SecureListenersTest {
    /** The records have up to about 28 KB, which spans more than one TLS record. */
    private static final int RECORDS = 60;

    private static final int STEP_BYTES = 479;

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {"", "SunJSSE"})
    void clientsProduceAndConsumeOverTlsWithAndWithoutAClientCertificate(String provider) throws Exception {
        TestStores stores = new TestStores(Files.createDirectory(data.resolve("stores")));
        try (TestNode node = TestNode.start(
                data.resolve("node"),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0,STRICT://127.0.0.1:0",
                "listener.security.protocol.map",
                "STRICT:SSL",
                "ssl.provider",
                provider,
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                stores.pem("node").toString(),
                "listener.name.strict.ssl.client.auth",
                "required",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                stores.authority().toString())) {
            List<InetSocketAddress> at = node.node().kafkaAddresses();
            Map<String, String> trusting = Map.of(
                    "security.protocol", "SSL",
                    "ssl.truststore.type", "PEM",
                    "ssl.truststore.location", stores.authority().toString());
            Properties member = client(at.get(2), trusting);
            member.putAll(Map.of(
                    "ssl.keystore.type",
                    "PEM",
                    "ssl.keystore.location",
                    stores.pem("alice").toString()));

            writeAndRead(client(at.get(0), Map.of()), "plain");
            writeAndRead(client(at.get(1), trusting), "tls");
            writeAndRead(member, "strict");
            try (Admin stranger = Admin.create(client(at.get(2), trusting))) {
                assertThatThrownBy(() -> stranger.describeCluster().nodes().get(30, TimeUnit.SECONDS))
                        .isInstanceOf(ExecutionException.class)
                        .hasCauseInstanceOf(SslAuthenticationException.class);
            }
        }
    }

    private static void writeAndRead(Properties client, String topic) throws Exception {
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get(60, TimeUnit.SECONDS);
        }
        List<Integer> sizes = new ArrayList<>();
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < RECORDS; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, new byte[i * STEP_BYTES]));
                sizes.add(i * STEP_BYTES);
            }
        }
        List<Integer> read = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            await("all records are consumed").until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> read.add(record.value().length));
                return read.size() >= RECORDS;
            });
        }
        assertThat(read).isEqualTo(sizes);
    }

    private static Properties client(InetSocketAddress at, Map<String, String> settings) {
        Properties client = new Properties();
        client.put("bootstrap.servers", "127.0.0.1:" + at.getPort());
        client.putAll(settings);
        return client;
    }
}
