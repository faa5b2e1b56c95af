package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.require;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** The node keys for authorization. They have Kafka's names. */
public final class AccessKeys {
    private static final String STANDARD = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String ZOOKEEPER_EQUIVALENT = "kafka.security.authorizer.AclAuthorizer";

    public static final ConfigKey<String> AUTHORIZER = key(
            "authorizer.class.name",
            text("empty or " + STANDARD, Set.of("", STANDARD, ZOOKEEPER_EQUIVALENT)::contains),
            "The authorizer for client requests. When set, the node enforces ACLs with the semantics of"
                    + " Kafka's StandardAuthorizer. If empty, all clients may perform all operations. Use the same"
                    + " value on every node of a cluster.");
    public static final ConfigKey<List<String>> SUPER_USERS = key(
            "super.users",
            ConfigType.of(
                    ConfigType.Wire.STRING,
                    "a semicolon-separated list of type:name, such as User:admin;User:CN=ops,O=Shop",
                    AccessKeys::principals),
            "The principals that may perform all operations, regardless of ACLs.");
    public static final ConfigKey<Boolean> ALLOW_WITHOUT_ACL = key(
            "allow.everyone.if.no.acl.found",
            bool(),
            "false",
            "Whether all users may access a resource, such as a topic or group, that no ACL matches.");

    private AccessKeys() {}

    private static List<String> principals(String text) {
        List<String> principals = Arrays.stream(text.split(";"))
                .map(String::trim)
                .filter(principal -> !principal.isEmpty())
                .distinct()
                .toList();
        principals.forEach(principal -> require(principal.indexOf(':') > 0));
        return principals;
    }
}
