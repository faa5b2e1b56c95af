package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The users of the fuzzed node. */
enum User {
    /** The well-behaved client, which also prepares the fuzzed resources. A super user, so that generated ACLs cannot affect it. */
    STEADY,
    /** Sends most Kafka requests. It owns the resources whose names start with {@link #PREFIX} and may describe the cluster. */
    TENANT,
    /** Like the tenant, but may also alter the cluster. It sends only requests that {@link Safeguards} permits. */
    OPERATOR,
    /** Sends HTTP requests, with the tenant's permissions. */
    WEB,
    /** Has no permissions. Generated SASL messages use this name. */
    GUEST;

    static final String PREFIX = "fuzz.";
    static final String PASSWORD = "secret";

    private static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    String login() {
        return name().toLowerCase(Locale.ROOT);
    }

    String principal() {
        return "User:" + login();
    }

    byte[] plainMessage() {
        return ("\0" + login() + "\0" + PASSWORD).getBytes(UTF_8);
    }

    /** Returns the settings with which a Kafka client connects as this user. */
    Map<String, Object> clientSettings(FuzzedNode node) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + node.kafkaPort(0),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN_MODULE + " username=\"" + login() + "\" password=\"" + PASSWORD + "\";"));
    }

    /** Defines the users. Those that reconnect often are in the JAAS configuration, which needs no password hashing. */
    static String nodeSettings(Path directory) throws IOException {
        String scram = "=SCRAM-SHA-256=[password=" + PASSWORD + "]\n";
        Files.writeString(directory.resolve("users"), WEB.login() + scram + GUEST.login() + scram);
        String plain = Stream.of(STEADY, TENANT, OPERATOR)
                .map(user -> " user_" + user.login() + "=\"" + PASSWORD + "\"")
                .collect(Collectors.joining("", ".plain.sasl.jaas.config=" + PLAIN_MODULE, ";\n"));
        return "sasl.initial.users.file=users\nsuper.users=" + STEADY.principal() + "\nlistener.name.direct" + plain
                + "listener.name.gateway" + plain;
    }

    static List<AclBinding> acls() {
        List<AclBinding> acls = new ArrayList<>();
        ResourcePattern cluster = new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL);
        for (User user : List.of(TENANT, OPERATOR, WEB)) {
            for (ResourceType type : List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)) {
                acls.add(user.allow(AclOperation.ALL, new ResourcePattern(type, PREFIX, PatternType.PREFIXED)));
            }
            acls.add(user.allow(AclOperation.DESCRIBE, cluster));
            acls.add(user.allow(AclOperation.DESCRIBE_CONFIGS, cluster));
        }
        acls.add(WEB.allow(AclOperation.READ, new ResourcePattern(ResourceType.GROUP, "mqtt:", PatternType.PREFIXED)));
        acls.add(OPERATOR.allow(AclOperation.ALL, cluster));
        return acls;
    }

    private AclBinding allow(AclOperation operation, ResourcePattern resource) {
        return new AclBinding(resource, new AccessControlEntry(principal(), "*", operation, AclPermissionType.ALLOW));
    }
}
