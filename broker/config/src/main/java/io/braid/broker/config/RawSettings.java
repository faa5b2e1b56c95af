package io.braid.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * A node's settings before validation, for decisions that combine several sources. The default is returned in place of
 * an invalid value, which validation reports later.
 */
record RawSettings(Map<String, String> texts) {

    boolean has(ConfigKey<?> key) {
        return NodeKeys.TABLE.names(key.name()).stream().anyMatch(texts::containsKey);
    }

    <T> T get(ConfigKey<T> key) {
        String text = texts.getOrDefault(key.name(), key.defaultText());
        return key.type().parse(key.check(text).isEmpty() ? text : key.defaultText());
    }

    /** Returns whether the listener with this name uses TLS or SASL. */
    boolean isSecured(String listener) {
        SecurityProtocol mapped = get(ListenerKeys.PROTOCOLS).get(listener);
        String protocol = mapped == null ? listener : mapped.name();
        return SecurityProtocol.names().contains(protocol) && !protocol.equals(SecurityProtocol.PLAINTEXT.name());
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
