package io.braid.broker.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.config.value.ConfigException;
import io.braid.image.acl.Acls;
import io.braid.protocol.Principal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class AuthorizerTest {

    private static final Caller CALLER = new Caller(
            Principal.ANONYMOUS, "PLAINTEXT", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), "");

    @Test
    void setsABitForEachAllowedOperationOfTheType() {
        Authorizer readOnly =
                (caller, operation, type, name) -> operation == AclOperation.READ || operation == AclOperation.DESCRIBE;

        assertThat(readOnly.allowedOperations(CALLER, ResourceType.TOPIC, "a"))
                .isEqualTo(1 << AclOperation.READ.code() | 1 << AclOperation.DESCRIBE.code());
        assertThat(readOnly.allowedOperations(CALLER, ResourceType.CLUSTER, Authorizer.CLUSTER))
                .isEqualTo(1 << AclOperation.DESCRIBE.code());
        assertThat(readOnly.allowedOperations(CALLER, ResourceType.ANY, "a")).isZero();
    }

    @Test
    void allowAllReturnsEveryOperationOfTheType() {
        // Kafka without an authorizer returns these for a topic: read, write, create, delete, alter, describe,
        // configs.
        assertThat(Authorizer.ALLOW_ALL.allowedOperations(CALLER, ResourceType.TOPIC, "a"))
                .isEqualTo(0b0000_1101_1111_1000);
        assertThat(Authorizer.ALLOW_ALL.allowsOnCluster(CALLER, AclOperation.ALTER))
                .isTrue();
    }

    @Test
    void aclsApplyExceptToSuperUsers() {
        Set<String> admins = Set.of("User:ANONYMOUS");
        Authorizer strict = new AclAuthorizer(() -> Acls.EMPTY, prefix -> false, Set.of(), false);
        Authorizer open = new AclAuthorizer(() -> Acls.EMPTY, prefix -> false, Set.of(), true);
        Authorizer administered = new AclAuthorizer(() -> Acls.EMPTY, prefix -> false, admins, false);

        assertThat(strict.allowsOnTopic(CALLER, AclOperation.READ, "a")).isFalse();
        assertThat(strict.allowsOnSome(CALLER, AclOperation.WRITE, ResourceType.TOPIC))
                .isFalse();
        assertThat(open.allowsOnTopic(CALLER, AclOperation.READ, "a")).isTrue();
        assertThat(administered.allowsOnTopic(CALLER, AclOperation.READ, "a")).isTrue();
        assertThat(administered.allowsOnSome(CALLER, AclOperation.WRITE, ResourceType.TOPIC))
                .isTrue();
    }

    @Test
    void onlyTheNodeReachesTheStateOfMqttWithoutAnAcl() {
        Authorizer open = new AclAuthorizer(() -> Acls.EMPTY, prefix -> false, Set.of(), true);
        Authorizer strict = new AclAuthorizer(() -> Acls.EMPTY, prefix -> false, Set.of(), false);
        Caller node = new Caller(Principal.MQTT_NODE, "MQTT", CALLER.remoteAddress(), "");

        for (String topic : List.of(MqttTopicNames.SESSIONS, MqttTopicNames.retained("a"))) {
            assertThat(open.allowedOperations(CALLER, ResourceType.TOPIC, topic))
                    .isZero();
            assertThat(strict.allowsOnTopic(node, AclOperation.WRITE, topic)).isTrue();
        }
        assertThat(strict.allowedOperations(node, ResourceType.TOPIC, "a")).isZero();
    }

    @Test
    void prefixOfTheStateOfMqttNeedsASuperUserOnlyIfThatStateExists() {
        Authorizer withoutMqtt = new AclAuthorizer(() -> Acls.EMPTY, "__other"::startsWith, Set.of(), true);
        Authorizer withMqtt =
                new AclAuthorizer(() -> Acls.EMPTY, MqttTopicNames.retained("a")::startsWith, Set.of(), true);

        assertThat(withoutMqtt.allowsOnPrefix(CALLER, AclOperation.READ, ResourceType.TOPIC, "__"))
                .isTrue();
        assertThat(withMqtt.allowsOnPrefix(CALLER, AclOperation.READ, ResourceType.TOPIC, "__"))
                .isFalse();
        assertThat(withMqtt.allowsOnPrefix(CALLER, AclOperation.READ, ResourceType.TOPIC, "__o"))
                .isTrue();
    }

    @Test
    void kafkaConfigurationEnablesAcls() throws ConfigException {
        AccessConfig config = AccessConfig.of(NodeConfig.parse(Map.of(
                        "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users", "User:admin; User:CN=ops,O=Shop ;",
                        "allow.everyone.if.no.acl.found", "true"))
                .values());

        assertThat(config).isEqualTo(new AccessConfig(true, Set.of("User:admin", "User:CN=ops,O=Shop"), true));
        assertThat(AccessConfig.of(NodeConfig.parse(Map.of()).values()).enabled())
                .isFalse();
        assertThatThrownBy(() -> NodeConfig.parse(Map.of("super.users", "admin")))
                .hasMessageContaining("super.users");
    }
}
