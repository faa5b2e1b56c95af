package io.braid.broker.node.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.node.ConcurrentStart;
import io.braid.broker.node.Waits;
import io.braid.broker.tls.CertificateFiles;
import io.braid.broker.tls.ClusterTls;
import io.braid.broker.tls.TestStores;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.SocketControllerChannel;
import io.braid.quorum.message.QuorumStatusRequest;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts nodes with the variables of Compose files that were written for Kafka's images. */
@Timeout(180)
class KafkaComposeTest {
    private static final Map<String, String> SMALL = Map.of("BRAID_SHARDS_PER_POOL", "3");

    @TempDir
    Path directory;

    private final Map<Integer, BraidNode> running = new ConcurrentHashMap<>();
    private TestStores stores;

    @BeforeEach
    void createSecrets() throws Exception {
        stores = new TestStores(directory);
        stores.store("node", "JKS");
        KeyStore trust = KeyStore.getInstance("JKS");
        trust.load(null, null);
        try (InputStream authority = Files.newInputStream(stores.authority());
                OutputStream file = Files.newOutputStream(directory.resolve("trust.jks"))) {
            trust.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(authority));
            trust.store(file, TestStores.PASSWORD.toCharArray());
        }
        Files.writeString(directory.resolve("password"), TestStores.PASSWORD + "\n");
    }

    @AfterEach
    void stop() {
        running.values().parallelStream().forEach(BraidNode::close);
        running.clear();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "single",
                "single-ssl",
                "single-file",
                "combined",
                "combined-ssl",
                "isolated",
                "isolated-ssl",
                "bitnami-sasl"
            })
    void nodesInContainersReachEachOtherByServiceName(String name) throws Exception {
        ComposeFile compose = new ComposeFile(name);
        for (String service : compose.services()) {
            NodeConfig config = compose.inContainer(service, directory);
            NodeConfig.Listeners addresses = config.listeners();

            if (config.node().isBroker()) {
                assertThat(addresses.interBroker().isWildcard()).isTrue();
                assertThat(addresses.interBrokerAdvertised())
                        .isEqualTo(new HostPort(service, addresses.interBroker().port()));
            }
            if (config.node().isController()) {
                assertThat(addresses.raft().host()).isIn("0.0.0.0", service);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"single-file", "isolated-ssl"})
    @Tag("release")
    void clusterAcceptsAFullyReplicatedRecord(String name) throws Exception {
        start(new ComposeFile(name), SMALL);

        assertThat(produce(name, true)).isZero();
    }

    @Test
    void saslClusterDiscoversItsControllersAndRemembersThem() throws Exception {
        ComposeFile compose = new ComposeFile("bitnami-sasl");
        start(compose, SMALL);
        produce("bitnami-sasl", true);

        stop();
        start(compose, SMALL);

        assertThat(produce("bitnami-sasl", false)).isPositive();
        assertThat(admits(compose, Map.of())).isTrue();
        assertThat(admits(compose, Map.of("KAFKA_CONTROLLER_PASSWORD", "other")))
                .isFalse();
    }

    @Test
    void securedControllerListenerAdmitsOnlyNodesAndSuperUsers() throws Exception {
        ComposeFile compose = new ComposeFile("combined-ssl");
        Map<String, String> secured = new HashMap<>(SMALL);
        secured.putAll(Map.of(
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "CONTROLLER:SSL,SSL:SSL,SSL-INTERNAL:SSL",
                "KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM", "https",
                "KAFKA_AUTHORIZER_CLASS_NAME", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "KAFKA_SUPER_USERS", "User:CN=other-node"));
        start(compose, secured);

        List<String> admitted = new ArrayList<>();
        for (String name : List.of("node", "other-node", "application")) {
            secured.put(
                    "KAFKA_SSL_KEYSTORE_FILENAME", stores.store(name, "PKCS12").toString());
            if (admits(compose, secured)) {
                admitted.add(name);
            }
        }

        assertThat(admitted).containsExactly("node", "other-node");
    }

    @Test
    void kafkasDataIsLeftUntouched() throws Exception {
        NodeConfig config = new ComposeFile("single").onLoopback("kafka-1", directory, Map.of());
        Path data = Files.createDirectories(directory.resolve("kafka-1/__cluster_metadata-0"));

        assertThatThrownBy(() -> BraidNode.start(config)).hasMessageContaining("contains data of Apache Kafka");
        assertThat(data.getParent().toFile().list()).hasSize(1);
    }

    private void start(ComposeFile compose, Map<String, String> overrides) throws Exception {
        List<NodeConfig> configs = new ArrayList<>();
        for (String service : compose.services()) {
            configs.add(compose.onLoopback(service, directory, overrides));
        }
        ConcurrentStart.together(IntStream.range(0, configs.size()).boxed().toList(), i -> {
            BraidNode node = BraidNode.start(configs.get(i));
            running.put(i, node);
            return node;
        });
    }

    /** Returns whether the first controller responds to a node with these variables. */
    private boolean admits(ComposeFile compose, Map<String, String> overrides) throws Exception {
        NodeConfig config = compose.onLoopback("kafka-1", directory, overrides);
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (CertificateFiles files = new CertificateFiles(NodeRuntime.SYSTEM, CertificateFiles.INTERVAL);
                SocketControllerChannel channel = new SocketControllerChannel(
                        "127.0.0.1",
                        config.listeners().controller().port(),
                        group,
                        ClusterTls.of(config, files)
                                .controllers()
                                .options()
                                .withHandshakeTimeout(Duration.ofSeconds(60)))) {
            return channel.send(new QuorumStatusRequest(), Duration.ofSeconds(60))
                    .handle((response, failure) -> failure == null)
                    .get();
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    /** Writes a record that every broker must acknowledge, and returns its offset. */
    private long produce(String name, boolean create) throws Exception {
        List<BraidNode> brokers = running.values().stream()
                .filter(node -> !node.kafkaAddresses().isEmpty())
                .toList();
        Map<String, Object> client = new HashMap<>(security(name));
        client.put(
                "bootstrap.servers",
                "127.0.0.1:" + brokers.get(0).kafkaAddresses().get(0).getPort());
        if (create) {
            // The initial SCRAM users reach a broker shortly after it is ready.
            Waits.await("all brokers are registered").ignoreExceptions().until(() -> {
                try (Admin admin = Admin.create(client)) {
                    return admin.describeCluster().nodes().get().size() == brokers.size();
                }
            });
            try (Admin admin = Admin.create(client)) {
                admin.createTopics(List.of(new NewTopic("t", 1, (short) brokers.size())
                                .configs(Map.of("min.insync.replicas", Integer.toString(brokers.size())))))
                        .all()
                        .get();
            }
        }
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            return producer.send(new ProducerRecord<>("t", "hello")).get().offset();
        }
    }

    private Map<String, String> security(String name) {
        String store = directory.resolve("node.jks").toString();
        if (name.endsWith("-ssl")) {
            return Map.of(
                    "security.protocol",
                    "SSL",
                    "ssl.keystore.location",
                    store,
                    "ssl.keystore.password",
                    TestStores.PASSWORD,
                    "ssl.truststore.location",
                    directory.resolve("trust.jks").toString(),
                    "ssl.truststore.password",
                    TestStores.PASSWORD);
        }
        return !name.endsWith("-sasl")
                ? Map.of()
                : Map.of(
                        "security.protocol", "SASL_PLAINTEXT",
                        "sasl.mechanism", "SCRAM-SHA-512",
                        "sasl.jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"bob\" password=\"bob-password\";");
    }
}
