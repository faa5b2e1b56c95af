package io.braid.broker.node.limit;

import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.Limit;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.RawConnection;
import io.braid.broker.quota.HeldBytes;
import io.braid.broker.quota.TokenBuckets;
import io.braid.protocol.network.ConnectionQuota;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Exceeds the limits on connections, on prefixes and on the state of quotas, on a node with a small heap. */
@Timeout(180)
class QuotaLimitsTest {
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String LOCAL = "127.0.0.1";
    private static final int MAX_CONNECTIONS = 50;
    private static final int MAX_PER_IP = 5;
    private static final int REQUEST_MEMORY = 16 << 20;
    private static final int PRODUCE_VERSION = 9;
    private static final int NO_DEFAULT = Integer.MAX_VALUE;

    private static NodeProcess node;
    private static Admin admin;

    private final List<RawConnection> connections = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = NodeProcess.startWithHeap(
                "256m",
                data,
                "listeners",
                "SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                LOGIN + " user_admin=\"p\" user_a=\"p\" user_b=\"p\" user_c=\"p\" user_d=\"p\" user_stranger=\"p\";",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin;User:a;User:b;User:c;User:d",
                "max.connections",
                "" + MAX_CONNECTIONS,
                "max.connections.per.ip",
                "" + MAX_PER_IP,
                "max.connections.per.ip.overrides",
                LOCAL + ":1000",
                "queued.max.request.bytes",
                "" + REQUEST_MEMORY);
        admin = Admin.create(Map.of(
                "bootstrap.servers",
                LOCAL + ":" + node.port(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN + " username=\"admin\" password=\"p\";"));
        for (String topic : List.of("free", "full.t", "shop.t")) {
            create(topic, 1);
        }
        // Stored bytes are summed in the background, which overlaps with the other tests.
        try (RawConnection owner = login("admin")) {
            awaitIgnoringDisconnects("full.t accepts writes")
                    .until(() -> result(produce(owner, "full.t", 1_000)).errorCode() == 0);
        }
        quota(Map.of("topic-prefix", "full."), "stored_bytes", 500.0);
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @AfterEach
    void theNodeStillServesANormalClient() throws Exception {
        for (RawConnection connection : connections) {
            connection.close();
        }
        awaitIgnoringDisconnects("the administrator is served").until(() -> {
            try (RawConnection client = login("admin")) {
                return result(produce(client, "free", 10)).errorCode() == 0;
            }
        });
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Client connections",
            setting = "max.connections",
            error = "The connection is closed")
    void connectionsOfTheNode() throws Exception {
        while (!keep(new RawConnection(node.port())).isClosedByPeer()) {
            assertThat(connections).hasSizeLessThanOrEqualTo(MAX_CONNECTIONS);
        }
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Client connections from one address",
            setting = "max.connections.per.ip",
            error = "The connection is closed")
    void connectionsFromOneAddress() throws Exception {
        for (int i = 0; i < MAX_PER_IP; i++) {
            awaitIgnoringDisconnects("the address may connect")
                    .until(() ->
                            !keep(new RawConnection(node.port(), "127.0.0.2")).isClosedByPeer());
        }

        assertThat(keep(new RawConnection(node.port(), "127.0.0.2")).isClosedByPeer())
                .isTrue();
        awaitIgnoringDisconnects("another address may connect")
                .until(() -> !keep(new RawConnection(node.port(), "127.0.0.3")).isClosedByPeer());
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Client connections of one authenticated user",
            setting = "max.connections.per.user",
            value = ConnectionQuota.DEFAULT_USER_PERCENT,
            unit = "% of `max.connections`",
            error = "The connection is closed during authentication")
    void connectionsOfOneUser() throws Exception {
        for (int i = 0; i < MAX_CONNECTIONS * ConnectionQuota.DEFAULT_USER_PERCENT / 100; i++) {
            connect("a");
        }

        assertThatThrownBy(() -> login("a")).isInstanceOf(IOException.class);
        connect("b");
        connections.get(0).close();
        connect("a");
    }

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Topics with a prefix (`topics` quota)",
            value = NO_DEFAULT,
            error = "`POLICY_VIOLATION`")
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Partitions of the topics with a prefix (`partitions` quota)",
            value = NO_DEFAULT,
            error = "`POLICY_VIOLATION`")
    void topicsAndPartitionsOfAPrefix() throws Exception {
        quota(Map.of("topic-prefix", "few."), "topics", 1.0);
        quota(Map.of("topic-prefix", "few."), "partitions", 3.0);

        assertThatThrownBy(() -> create("few.wide", 4))
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContainingAll("may have 3", "quota partitions");
        create("few.first", 1);
        assertThatThrownBy(() -> create("few.second", 1))
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContainingAll("may have 1", "quota topics");
    }

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Bytes stored in the topics with a prefix (`stored_bytes` quota)",
            value = NO_DEFAULT,
            error = "`POLICY_VIOLATION`")
    void storedBytesOfAPrefix() throws Exception {
        RawConnection owner = connect("admin");
        awaitIgnoringDisconnects("the prefix is full")
                .until(() -> result(produce(owner, "full.t", 10)).errorCode() == Errors.POLICY_VIOLATION.code());

        assertThat(result(produce(owner, "full.t", 10)).errorMessage())
                .contains("may store 500 bytes", "quota stored_bytes");
    }

    @Test
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Requests that wait for a quota",
            value = HeldBytes.PERCENT,
            unit = "% of the memory for requests",
            error = "The connection is closed")
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Requests of one authenticated user that wait for a quota",
            value = HeldBytes.USER_PERCENT,
            unit = "% of the memory for requests",
            error = "The connection is closed")
    void requestsThatWaitForAQuota() throws Exception {
        List<String> users = List.of("a", "b", "c");
        for (String user : users) {
            quota(Map.of("user", user), "producer_byte_rate", 1.0);
            assertThat(produce(connect(user), "free", 100_000).throttleTimeMs()).isGreaterThan(90_000_000);
        }
        int userBytes = REQUEST_MEMORY / 100 * HeldBytes.USER_PERCENT;
        RawConnection greedy = connect("a");
        assertThatThrownBy(() -> produce(greedy, "free", userBytes + 1)).isInstanceOf(IOException.class);

        BlockingQueue<Optional<ProduceResponseData>> outcomes = new LinkedBlockingQueue<>();
        for (String user : users) {
            RawConnection connection = connect(user);
            new Thread(() -> {
                        try {
                            outcomes.add(Optional.of(produce(connection, "free", userBytes * 3 / 4)));
                        } catch (IOException e) {
                            outcomes.add(Optional.empty());
                        }
                    })
                    .start();
        }
        assertThat(outcomes.take()).as("the third request does not fit").isEmpty();

        for (String user : users) {
            quota(Map.of("user", user), "producer_byte_rate", null);
        }
        assertThat(outcomes.take()).isPresent();
        assertThat(outcomes.take()).isPresent();
    }

    @Test
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Users, client ids and addresses whose quota use is tracked separately",
            value = TokenBuckets.MAX_BUCKETS,
            error = "No error; a user's further client ids share one quota")
    void clientIdsWithAQuota() throws Exception {
        Map<String, String> eachClient = new HashMap<>(Collections.singletonMap("client-id", null));
        eachClient.put("user", "d");
        quota(eachClient, "request_percentage", 1e9);
        quota(eachClient, "producer_byte_rate", 1.0);
        assertThat(produce(connect("d"), "free", 100_000).throttleTimeMs()).isPositive();

        RawConnection flood = connect("d");
        int batch = 200;
        for (int first = 0; first <= TokenBuckets.MAX_BUCKETS; first += batch) {
            for (int i = 0; i < batch; i++) {
                flood.send(ApiKeys.API_VERSIONS, 0, "id-" + (first + i), new ApiVersionsRequestData());
            }
            for (int i = 0; i < batch; i++) {
                flood.receive(ApiKeys.API_VERSIONS, 0);
            }
        }

        // Only a request that has to wait is subject to this bound, so the debt has survived the flood.
        RawConnection debtor = connect("d");
        assertThatThrownBy(() -> produce(debtor, "free", REQUEST_MEMORY / 100 * HeldBytes.USER_PERCENT + 1))
                .isInstanceOf(IOException.class);
    }

    @Test
    void aRejectedProduceIsNotChargedToThePrefix() throws Exception {
        quota(Map.of("topic-prefix", "shop."), "producer_byte_rate", 1_000.0);

        ProduceResponseData rejected = produce(connect("stranger"), "shop.t", 500_000);

        assertThat(result(rejected).errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        RawConnection owner = connect("admin");
        assertThat(produce(owner, "shop.t", 10).throttleTimeMs()).isZero();
        assertThat(produce(owner, "shop.t", 500_000).throttleTimeMs()).isPositive();
    }

    // ---- fixture

    private RawConnection keep(RawConnection connection) {
        connections.add(connection);
        return connection;
    }

    /** Retries, because the node may not have noticed yet that earlier connections were closed. */
    private RawConnection connect(String user) throws Exception {
        awaitIgnoringDisconnects(user + " is connected").until(() -> connections.add(login(user)));
        return connections.get(connections.size() - 1);
    }

    private static RawConnection login(String user) throws IOException {
        RawConnection connection = new RawConnection(node.port());
        try {
            connection.call(ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
            byte[] message = ("\0" + user + "\0p").getBytes(StandardCharsets.UTF_8);
            SaslAuthenticateResponseData response = connection.call(
                    ApiKeys.SASL_AUTHENTICATE, 1, new SaslAuthenticateRequestData().setAuthBytes(message));
            assertThat(response.errorCode()).isZero();
            return connection;
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    private static ConditionFactory awaitIgnoringDisconnects(String description) {
        return awaitLong(description).ignoreExceptionsInstanceOf(IOException.class);
    }

    private static ProduceResponseData produce(RawConnection connection, String topic, int bytes) throws IOException {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(120_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.withRecords(
                                        Compression.NONE, new SimpleRecord(new byte[bytes]))))));
        return connection.call(ApiKeys.PRODUCE, PRODUCE_VERSION, request);
    }

    private static PartitionProduceResponse result(ProduceResponseData response) {
        return response.responses().iterator().next().partitionResponses().get(0);
    }

    private static void create(String topic, int partitions) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, partitions, (short) 1)))
                .all()
                .get();
    }

    private static void quota(Map<String, String> entity, String key, Double value) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(entity), List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
    }
}
