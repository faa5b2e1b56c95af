package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.bool;
import static io.braid.broker.config.ConfigType.require;

import java.util.Arrays;
import java.util.List;

/** The keys of a node that say what clients may do. They have Kafka's names. */
public final class AccessKeys {
    private static final String STANDARD = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    public static final ConfigKey<String> AUTHORIZER = key(
            "authorizer.class.name",
            ConfigType.of(ConfigType.Wire.STRING, "nothing, or " + STANDARD, name -> {
                require(name.isEmpty() || name.equals(STANDARD));
                return name;
            }),
            "",
            "",
            "What decides about requests of clients: ACLs, as Kafka's StandardAuthorizer reads them. Empty: every client may do"
                    + " everything. Nodes of a cluster should have the same.");
    public static final ConfigKey<List<String>> SUPER_USERS = key(
            "super.users",
            ConfigType.of(
                    ConfigType.Wire.STRING,
                    "a list of type:name, separated by semicolons, such as User:admin;User:CN=ops,O=Shop",
                    AccessKeys::principals),
            "",
            "",
            "Who may do everything, whatever the ACLs say.");
    public static final ConfigKey<Boolean> ALLOW_WITHOUT_ACL = key(
            "allow.everyone.if.no.acl.found",
            bool(),
            "false",
            "",
            "Whether everybody may do everything with topics, groups and so on that no ACL is about.");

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
