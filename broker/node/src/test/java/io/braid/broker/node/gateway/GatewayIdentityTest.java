package io.braid.broker.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.node.security.DelegationTokensTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every broker applies the ACLs and quotas of the user who authenticated at the gateway. The brokers themselves have
 * all permissions in this test.
 */
@Timeout(300)
class GatewayIdentityTest {
    private static final int PARTITIONS = 12;
    private static final String LONG = "v".repeat(5_000);

    @TempDir
    Path data;

    private static void allow(List<AclBinding> acls, String user, AclOperation operation) {
        acls.add(new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "127.0.0.1", operation, AclPermissionType.ALLOW)));
    }

    private static KafkaProducer<String, String> producer(TestCluster<TestNode> cluster, String user) {
        return new KafkaProducer<>(client(cluster.gateway(1), user));
    }

    private static Properties client(String gateway, String user) {
        Properties client = GatewayTest.client(gateway);
        client.put("security.protocol", "SASL_PLAINTEXT");
        client.put("sasl.mechanism", "PLAIN");
        client.put("enable.idempotence", "false"); // idempotence would require another permission
        client.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"" + user
                        + "\" password=\"secret\";");
        return client;
    }

    @Test
    void everyBrokerAuthorizesTheClientRatherThanTheGateway() throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(
                data,
                3,
                "listeners",
                "PLAINTEXT://127.0.0.1:{kafka},GATE://127.0.0.1:{gateway}",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,GATE:SASL_PLAINTEXT",
                "listener.name.gate.gateway",
                "true",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256",
                "delegation.token.secret.key",
                "key",
                "listener.name.gate.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"secret\" user_bob=\"secret\" user_carol=\"secret\";",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:ANONYMOUS")) {
            cluster.createTopic("t", PARTITIONS, Map.of());
            cluster.awaitInSync("t", 3);
            List<AclBinding> acls = new ArrayList<>();
            allow(acls, "alice", AclOperation.WRITE);
            allow(acls, "bob", AclOperation.READ);
            allow(acls, "carol", AclOperation.WRITE);
            cluster.admin().createAcls(acls).all().get();
            awaitAcls(cluster);
            try (KafkaProducer<String, String> alice = producer(cluster, "alice");
                    KafkaProducer<String, String> bob = producer(cluster, "bob");
                    KafkaProducer<String, String> carol = producer(cluster, "carol")) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    ProducerRecord<String, String> record = new ProducerRecord<>("t", partition, "k", "v");
                    assertThat(alice.send(record).get().offset()).isZero();
                    assertThatThrownBy(() -> bob.send(record).get())
                            .isInstanceOf(ExecutionException.class)
                            .hasCauseInstanceOf(TopicAuthorizationException.class);
                }

                assertThat(maxThrottleTimeMs(alice)).isZero();
                writeWithDelegationToken(cluster);
                ClientQuotaEntity user = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "alice"));
                cluster.admin()
                        .alterClientQuotas(List.of(new ClientQuotaAlteration(
                                user, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10_000.0)))))
                        .all()
                        .get();
                for (int partition = 0; maxThrottleTimeMs(alice) == 0; partition = (partition + 1) % PARTITIONS) {
                    ProducerRecord<String, String> record = new ProducerRecord<>("t", partition, "k", LONG);
                    carol.send(record).get();
                    alice.send(record).get();
                }
                assertThat(maxThrottleTimeMs(carol)).isZero();
            }
        }
    }

    /** Waits until every broker has applied the ACLs, because a producer does not retry a denied request. */
    private static void awaitAcls(TestCluster<TestNode> cluster) throws Exception {
        DescribeAclsRequestData all =
                new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data();
        for (int id = 1; id <= 3; id++) {
            try (RawConnection broker = new RawConnection(cluster.node(id))) {
                Waits.await("broker " + id + " has the ACLs")
                        .until(
                                () -> broker.<DescribeAclsResponseData>call(ApiKeys.DESCRIBE_ACLS, 3, all),
                                response -> !response.resources().isEmpty());
            }
        }
    }

    /** Creates a token on one broker, renews it on another, and writes to all leaders through the latter. */
    private static void writeWithDelegationToken(TestCluster<TestNode> cluster) throws Exception {
        Properties client = client(cluster.gateway(2), "alice");
        try (Admin first = Admin.create(client(cluster.gateway(1), "alice"));
                Admin second = Admin.create(client)) {
            DelegationToken token =
                    first.createDelegationToken().delegationToken().get();
            second.renewDelegationToken(token.hmac()).expiryTimestamp().get();
            client.put("sasl.mechanism", "SCRAM-SHA-256");
            client.put("sasl.jaas.config", DelegationTokensTest.jaas(token));
        }
        try (KafkaProducer<String, String> worker = new KafkaProducer<>(client)) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(worker.send(new ProducerRecord<>("t", partition, "k", "v"))
                                .get()
                                .offset())
                        .isOne();
            }
        }
    }

    /** Returns the longest throttle time that brokers reported to the producer. */
    private static double maxThrottleTimeMs(KafkaProducer<String, String> producer) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("produce-throttle-time-max"))
                .mapToDouble(metric -> (double) metric.getValue().metricValue())
                .filter(Double::isFinite)
                .max()
                .orElse(0);
    }
}
