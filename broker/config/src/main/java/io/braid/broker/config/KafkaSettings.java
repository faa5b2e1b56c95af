package io.braid.broker.config;

import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.key.ListenerKeys;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.TlsKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.NearestName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Translates a configuration that was written for Apache Kafka to Braid's keys. Settings that cannot be translated are
 * kept, so that validation rejects them.
 *
 * @param texts the translated settings
 * @param dropped the names of the settings that were removed because they have no effect
 */
record KafkaSettings(Map<String, String> texts, List<String> dropped) {
    static final String ZOOKEEPER = "zookeeper.connect";

    private static final int KAFKA_SESSION_TIMEOUT_MS = 9000;

    /** Prefixes of unsupported keys that are unsafe to ignore: they restrict clients or reinterpret other values. */
    private static final List<String> NEVER_IGNORED = List.of(
            ListenerConfig.PREFIX,
            "principal.builder.class",
            "ssl.engine.factory.class",
            "security.providers",
            "create.topic.policy.class.name",
            "alter.config.policy.class.name",
            "client.quota.callback.class",
            ConfigProviders.PREFIX);

    /** Prefixes of keys that leave a node open if they are misspelled. */
    private static final List<String> PROTECTIVE = List.of(
            "ssl.client.auth", "authorizer.", "cluster.tls.", "raft.tls.", "listener.security.", "security.inter.");

    /** Values that select Kafka's default behavior, which is also Braid's. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "broker.id", "-1",
            "principal.builder.class", "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
            "ssl.engine.factory.class", "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory");

    /**
     * Translates the settings. A configuration that was not {@linkplain RawSettings#isForKafka written for Kafka} keeps
     * all its keys.
     *
     * @param fallbacks the defaults of the container image
     */
    static KafkaSettings of(Map<String, String> given, Map<String, String> fallbacks) {
        KafkaSettings settings = new KafkaSettings(new HashMap<>(given), new ArrayList<>());
        RawSettings node = new RawSettings(settings.texts);
        boolean forKafka = node.isForKafka();
        if (forKafka) {
            settings.dropKeysWithoutEffect(node);
            fitSessionTimeout(node);
            if (PeerSecurity.isDerivedByDefault(node)) {
                node.setIfAbsent(TlsKeys.FROM_LISTENERS, true);
            }
        }
        KafkaControllers.translate(node, settings.dropped);
        if (forKafka) {
            KafkaAddresses.advertiseHostName(node);
            KafkaAddresses.derivePeerAddresses(node, new RawSettings(fallbacks));
        }
        return settings;
    }

    static boolean isNeverIgnored(String key) {
        return NEVER_IGNORED.stream().anyMatch(key::startsWith);
    }

    static boolean isDefault(String key, String value) {
        return value.equals(DEFAULTS.get(key));
    }

    private void dropKeysWithoutEffect(RawSettings node) {
        for (String key : List.copyOf(texts.keySet())) {
            if (hasNoEffect(key, node)) {
                dropped.add(key);
            }
        }
        dropped.forEach(texts::remove);
    }

    private boolean hasNoEffect(String key, RawSettings node) {
        String value = texts.get(key);
        if (isDefault(key, value) || (key.equals("log.dir") && texts.containsKey(NodeKeys.LOG_DIRS.name()))) {
            return true;
        }
        if (NodeKeys.TABLE.isKey(key)) {
            return isForAnotherNode(key, node);
        }
        if (key.equals(ZOOKEEPER)) {
            // Without controllers, the brokers of a ZooKeeper cluster would each form a separate cluster.
            return node.has(QuorumKeys.VOTERS)
                    || node.has(QuorumKeys.BOOTSTRAP_SERVERS)
                    || value.matches("(localhost|127\\.0\\.0\\.1)(:\\d+)?(/.*)?");
        }
        boolean misspelled = NodeKeys.TABLE
                .nearest(key)
                .filter(known -> NearestName.edits(key, known) <= 3)
                .filter(known -> PROTECTIVE.stream().anyMatch(known::startsWith))
                .isPresent();
        return value.isEmpty() || !(misspelled || isNeverIgnored(key));
    }

    /** Brokers and controllers often share settings, including settings for listeners that only some nodes have. */
    private static boolean isForAnotherNode(String key, RawSettings node) {
        List<String> own = Stream.of(
                        node.get(NodeKeys.LISTENERS).stream().map(Listener::name),
                        node.controllerListenerName().stream(),
                        Stream.of(ListenerConfig.ADMIN),
                        node.get(ApplicationListenerKeys.LISTENER).stream().map(address -> ListenerConfig.STREAM),
                        node.get(MqttKeys.LISTENER).stream().map(address -> ListenerConfig.MQTT))
                .flatMap(names -> names)
                .toList();
        Predicate<String> configures = name -> key.startsWith(ListenerConfig.prefixFor(name));
        return own.stream().noneMatch(configures)
                && node.get(ListenerKeys.PROTOCOLS).keySet().stream().anyMatch(configures);
    }

    /** A heartbeat interval that suits Kafka's default session timeout can be too long for Braid's shorter default. */
    private static void fitSessionTimeout(RawSettings node) {
        ConfigKey<Integer> timeout = QuorumKeys.BROKER_SESSION_TIMEOUT_MS;
        int least = 2 * node.get(QuorumKeys.BROKER_HEARTBEAT_INTERVAL_MS);
        if (least > node.get(timeout)) {
            node.setIfAbsent(timeout, Math.max(least, KAFKA_SESSION_TIMEOUT_MS));
        }
    }
}
