package io.braid.broker.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.NodeInternals;
import io.braid.broker.config.NodeConfig.TlsPaths;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.Ports;
import io.braid.broker.node.ReplicaContents;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.HighWatermarksResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.tls.CertificateAuthority.Identity;
import io.braid.broker.tls.TestStores;
import io.braid.protocol.network.ConnectOptions;
import io.braid.protocol.network.MutualTls;
import io.braid.protocol.network.ProtocolClient;
import io.braid.quorum.QuorumClient;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that use TLS with real certificates on every listener except the client listener. */
@Timeout(180)
class ClusterTlsTest {
    private static final String TOPIC = "t";
    private static final int PARTITIONS = 12;

    @TempDir
    Path data;

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    @Test
    void nodesWithTheSameCaReplicateAndUntrustedPeersAreRejected() throws Exception {
        TlsPaths files = TestCertificates.create(data, "nodes");
        TlsPaths others = TestCertificates.create(data, "others");
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(data, 3, settings(files))) {
            cluster.createTopic(TOPIC, PARTITIONS, Map.of("min.insync.replicas", "2"));
            cluster.awaitInSync(TOPIC, 3);
            Properties client = NumberedRecords.resilientClient(cluster.bootstrap());
            try (NumberedRecords records = new NumberedRecords(client, TOPIC, PARTITIONS, 5, 2_000)) {
                records.start();
                records.awaitAcks(1_000);
                // The node misses more data than the leader reads into buffers, so it receives file ranges.
                cluster.take(3).close();
                records.awaitAcks(records.acks() + 2_000);
                cluster.start(3);
                cluster.awaitInSync(TOPIC, 3);
                records.finish();
                records.check(client);
            }
            int brokers = cluster.node(1).interBrokerPort();
            int controllers = cluster.node(1).controllerPort();
            ConnectOptions member = options(files);
            assertThat(foreignClusterError(brokers, member)).isEqualTo(Errors.INCONSISTENT_CLUSTER_ID);
            try (QuorumClient quorum =
                    new QuorumClient("127.0.0.1", controllers, group, Duration.ofSeconds(10), member)) {
                assertThat(quorum.status().info().leaderId()).isPositive();
            }
            for (ConnectOptions stranger : List.of(ConnectOptions.DEFAULT, options(others), withoutCertificate())) {
                assertThatThrownBy(() -> foreignClusterError(brokers, stranger))
                        .isInstanceOf(ExecutionException.class)
                        .hasCauseInstanceOf(IOException.class);
                try (QuorumClient quorum =
                        new QuorumClient("127.0.0.1", controllers, group, Duration.ofMillis(500), stranger)) {
                    assertThatThrownBy(quorum::status).isInstanceOf(IOException.class);
                }
            }
        }
        Map<Integer, Map<String, ReplicaContents.Batches>> first = ReplicaContents.read(data.resolve("node-1"));
        ReplicaContents.assertSame(first, ReplicaContents.read(data.resolve("node-2")));
        ReplicaContents.assertSame(first, ReplicaContents.read(data.resolve("node-3")));
    }

    @Test
    void runningNodeReloadsCertificatesOnEveryListener() throws Exception {
        TestStores authority = new TestStores(data);
        TlsPaths files = new TlsPaths(data.resolve("node.key"), data.resolve("node.pem"), authority.authority());
        write(authority.identityWithKey("first", "secp521r1"), files); // BoringSSL rejects it from a peer
        Path clients = authority.pem("first");
        int controllers = Ports.freePort();
        int raft = Ports.freePort();
        List<String> settings = new ArrayList<>(List.of(settings(files)));
        settings.addAll(List.of(
                "node.id",
                "1",
                "controller.quorum.voters",
                "1@127.0.0.1:" + controllers + ":" + raft,
                "controller.listener",
                "127.0.0.1:" + controllers,
                "raft.listener",
                "127.0.0.1:" + raft,
                "listeners",
                "SSL://127.0.0.1:0",
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                clients.toString()));
        try (TestNode node = TestNode.start(data.resolve("node"), settings.toArray(String[]::new))) {
            List<Integer> ports = List.of(node.port(), node.interBrokerPort(), controllers, raft);
            for (int port : ports) {
                assertThat(ServerCertificate.at(port)).isEqualTo("CN=first");
            }

            write(authority.identity("second"), files);
            Files.move(authority.pem("second"), clients, StandardCopyOption.REPLACE_EXISTING);

            for (int port : ports) {
                ServerCertificate.await(port, "CN=second");
            }
            ConnectOptions member = options(files);
            assertThat(foreignClusterError(node.interBrokerPort(), member)).isEqualTo(Errors.INCONSISTENT_CLUSTER_ID);
            try (QuorumClient quorum =
                    new QuorumClient("127.0.0.1", controllers, group, Duration.ofSeconds(10), member)) {
                assertThat(quorum.status().info().leaderId()).isEqualTo(1);
            }
        }
    }

    @Test
    void newBrokerFetchesTheMetadataFromAnotherBroker() throws Exception {
        List<String> common = new ArrayList<>(List.of(settings(TestCertificates.create(data, "nodes"))));
        String address = "127.0.0.1:" + Ports.freePort();
        int raft = Ports.freePort();
        common.addAll(List.of("controller.quorum.voters", "1@" + address + ":" + raft, "shards.per.pool", "1"));
        try (TestNode controller =
                        start(1, common, "controller.listener", address, "raft.listener", "127.0.0.1:" + raft);
                Admin admin = Admin.create(Map.of("bootstrap.servers", controller.bootstrap()))) {
            int topics = 55_000; // more records than a controller retains
            for (int from = 0; from < topics; from += 5000) {
                admin.createTopics(IntStream.range(from, from + 5000)
                                .mapToObj(i -> new NewTopic("t" + i, 1, (short) 1))
                                .toList())
                        .all()
                        .get();
            }
            try (TestNode peer = start(2, common, "process.roles", "broker")) {
                TestHttpClient metrics = new TestHttpClient(peer.adminAddress());
                assertThat(metrics.get("/metrics").text()).doesNotContain("FetchMetadata");
                try (TestNode joined = start(3, common, "process.roles", "broker")) {
                    assertThat(NodeInternals.image(joined.node()).topicCount()).isEqualTo(topics);
                    assertThat(metrics.get("/metrics").text()).contains("FetchMetadata");
                }
            }
        }
    }

    @Test
    void brokerReportsTheExpiringCertificatesOfItselfAndOfADedicatedController() throws Exception {
        TestStores authority = new TestStores(data);
        TlsPaths files = new TlsPaths(data.resolve("node.key"), data.resolve("node.pem"), authority.authority());
        write(authority.identity("node"), files);
        List<String> common = new ArrayList<>(List.of(settings(files)));
        String address = "127.0.0.1:" + Ports.freePort();
        int raft = Ports.freePort();
        common.addAll(List.of("controller.quorum.voters", "1@" + address + ":" + raft, "shards.per.pool", "1"));
        try (TestNode controller = start(
                        1,
                        common,
                        "process.roles",
                        "controller",
                        "controller.listener",
                        address,
                        "raft.listener",
                        "127.0.0.1:" + raft);
                TestNode broker = start(2, common, "process.roles", "broker")) {
            TestHttpClient http = new TestHttpClient(broker.adminAddress());
            Waits.await("the health issues")
                    .untilAsserted(() -> assertThat(http.get("/v1/overview").text())
                            .contains(
                                    "BraidCertificateExpires",
                                    "a certificate in cluster.tls.certificate.file expires in 8 days")
                            .containsPattern("\"controller 1\",\\s*\"message\":\\s*\"a certificate expires in 8 days"));
            assertThat(new TestHttpClient(controller.adminAddress())
                            .get("/metrics")
                            .text())
                    .contains(
                            "braid_certificate_remaining_seconds{listener=\"raft\",setting=\"raft.tls.certificate.file\"",
                            "braid_certificate_remaining_seconds{listener=\"cluster\",setting=\"cluster.tls.authority.file\"");
        }
    }

    private TestNode start(int id, List<String> common, String... own) throws Exception {
        List<String> settings = new ArrayList<>(common);
        settings.addAll(List.of(own));
        settings.addAll(List.of("node.id", "" + id));
        return TestNode.start(data.resolve("node-" + id), settings.toArray(String[]::new));
    }

    private static void write(Identity identity, TlsPaths files) throws IOException {
        Files.writeString(files.key(), identity.keyPem());
        Files.writeString(files.certificate(), identity.certificatePem());
    }

    private static String[] settings(TlsPaths files) {
        return new String[] {
            "cluster.tls.key.file", files.key().toString(),
            "cluster.tls.certificate.file", files.certificate().toString(),
            "cluster.tls.authority.file", files.authority().toString(),
            "raft.tls.key.file", files.key().toString(),
            "raft.tls.certificate.file", files.certificate().toString(),
            "raft.tls.authority.file", files.authority().toString()
        };
    }

    private static ConnectOptions options(TlsPaths files) throws IOException {
        return ConnectOptions.DEFAULT.withTls(
                Optional.of(MutualTls.of(files.key(), files.certificate(), files.authority())
                        .client()));
    }

    /** Returns options that trust every server and present no client certificate. */
    private static ConnectOptions withoutCertificate() throws IOException {
        return new ConnectOptions(
                "stranger",
                Duration.ofSeconds(5),
                Optional.of(SslContextBuilder.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build()),
                false);
    }

    /**
     * Returns the error that a broker sends to a peer from another cluster. Receiving it proves that the handshake
     * succeeded.
     */
    private Errors foreignClusterError(int port, ConnectOptions options) throws Exception {
        try (ProtocolClient client = ProtocolClient.connect("127.0.0.1", port, ReplicationApis.CATALOG, group, options)
                .get()) {
            HighWatermarksResponse response = (HighWatermarksResponse) client.send(
                            ReplicationApis.HIGH_WATERMARKS,
                            (short) 0,
                            new HighWatermarksRequest("another", List.of()),
                            Duration.ofSeconds(10))
                    .get();
            return response.error();
        }
    }
}
