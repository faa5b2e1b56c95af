package io.braid.broker.config;

import io.braid.broker.config.key.AccessKeys;
import io.braid.broker.config.key.KafkaKeys;
import io.braid.broker.config.key.ListenerKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.SslKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * A node's settings before validation, for decisions that combine several sources. The default is returned in place of
 * an invalid value, which validation reports later.
 */
record RawSettings(Map<String, String> texts) {

    boolean has(ConfigKey<?> key) {
        return NodeKeys.TABLE.names(key.name()).stream().anyMatch(texts::containsKey);
    }

    /** Returns the value as the user wrote it, or an empty string. */
    String text(String key) {
        return texts.getOrDefault(key, "");
    }

    boolean isValid(ConfigKey<?> key) {
        return key.check(texts.getOrDefault(key.name(), key.defaultText())).isEmpty();
    }

    void setIfAbsent(ConfigKey<?> key, Object value) {
        texts.putIfAbsent(key.name(), value.toString());
    }

    /** Returns whether the settings include a key that Kafka requires and that Braid does not need. */
    boolean isForKafka() {
        return controllerListenerName().isPresent() || texts.containsKey(KafkaSettings.ZOOKEEPER);
    }

    Optional<String> controllerListenerName() {
        return get(KafkaKeys.CONTROLLER_LISTENER_NAMES).stream().findFirst();
    }

    boolean isOnlyController() {
        return get(NodeKeys.PROCESS_ROLES).contains(Role.CONTROLLER)
                && get(QuorumKeys.VOTERS).size() <= 1
                && get(QuorumKeys.BOOTSTRAP_SERVERS).size() <= 1;
    }

    <T> T get(ConfigKey<T> key) {
        String name = key.equals(NodeKeys.NODE_ID) && !texts.containsKey(key.name()) ? "broker.id" : key.name();
        String text = texts.getOrDefault(name, key.defaultText());
        return key.type().parse(key.check(text).isEmpty() ? text : key.defaultText());
    }

    /** Returns the protocol of the listener with this name, or PLAINTEXT if none is defined. */
    SecurityProtocol protocol(String listener) {
        SecurityProtocol named = SecurityProtocol.names().contains(listener)
                ? SecurityProtocol.forName(listener)
                : SecurityProtocol.PLAINTEXT;
        return get(ListenerKeys.PROTOCOLS).getOrDefault(listener, named);
    }

    /** Returns whether the listener with this name uses TLS or SASL. */
    boolean isSecured(String listener) {
        return protocol(listener) != SecurityProtocol.PLAINTEXT;
    }

    boolean hasSasl(String listener) {
        return protocol(listener).name().startsWith("SASL_");
    }

    /** Returns the keys that currently restrict clients: secured listeners, the authorizer and client certificates. */
    List<ConfigKey<?>> restrictions() {
        List<ConfigKey<?>> keys = new ArrayList<>();
        if (get(NodeKeys.LISTENERS).stream().anyMatch(listener -> isSecured(listener.name()))) {
            keys.add(NodeKeys.LISTENERS);
        }
        if (!get(AccessKeys.AUTHORIZER).isEmpty()) {
            keys.add(AccessKeys.AUTHORIZER);
        }
        if (texts.getOrDefault(SslKeys.CLIENT_AUTH.name(), "").equalsIgnoreCase("required")) {
            keys.add(SslKeys.CLIENT_AUTH);
        }
        return keys;
    }
}
