package io.braid.broker.config;

import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.key.ListenerKeys;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigTable;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The security protocol and settings of one client listener. {@code listener.name.NAME.KEY} takes precedence over
 * {@code KEY}. Immutable.
 */
public final class ListenerConfig {
    static final String PREFIX = ConfigTable.LISTENER_PREFIX;

    /** The name of {@code admin.listener} in per-listener keys. */
    static final String ADMIN = "ADMIN";

    /** The name of {@code stream.listener} in per-listener keys. */
    static final String STREAM = "STREAM";

    /** The name of {@code mqtt.listener} in per-listener keys. */
    static final String MQTT = MqttTopicNames.LISTENER;

    private final ConfigValues values;
    private final Listener listener;
    private final SecurityProtocol protocol;

    private ListenerConfig(ConfigValues values, Listener listener, SecurityProtocol protocol) {
        this.values = values;
        this.listener = Objects.requireNonNull(listener);
        this.protocol = Objects.requireNonNull(protocol);
    }

    /**
     * Returns the settings of one of the node's listeners.
     *
     * @param listener a listener defined in {@code values}
     */
    public static ListenerConfig of(ConfigValues values, Listener listener) {
        SecurityProtocol protocol = protocol(values, listener)
                .orElseThrow(() -> new IllegalArgumentException("no security protocol is defined for " + listener));
        return new ListenerConfig(values, listener, protocol);
    }

    /**
     * Returns the settings of {@code admin.listener}, which is configured under the listener name ADMIN. It uses SSL if
     * {@code listener.security.protocol.map} maps ADMIN to SSL. It uses PLAINTEXT otherwise, and also if a client
     * listener is named ADMIN.
     */
    public static ListenerConfig ofAdmin(ConfigValues values) {
        Listener listener = new Listener(ADMIN, values.get(NodeKeys.ADMIN_LISTENER));
        return new ListenerConfig(
                values,
                listener,
                isForClients(values, ADMIN)
                        ? SecurityProtocol.PLAINTEXT
                        : values.get(ListenerKeys.PROTOCOLS).getOrDefault(ADMIN, SecurityProtocol.PLAINTEXT));
    }

    /** Returns the settings of {@code stream.listener}, if it is set. It is configured under the listener name STREAM. */
    public static Optional<ListenerConfig> ofStreams(ConfigValues values) {
        return values.get(ApplicationListenerKeys.LISTENER).map(address -> named(values, STREAM, address));
    }

    /** Returns the settings of {@code mqtt.listener}, if it is set. It is configured under the listener name MQTT. */
    public static Optional<ListenerConfig> ofMqtt(ConfigValues values) {
        return values.get(MqttKeys.LISTENER).map(address -> named(values, MQTT, address));
    }

    private static ListenerConfig named(ConfigValues values, String name, HostPort address) {
        return new ListenerConfig(
                values,
                new Listener(name, address),
                values.get(ListenerKeys.PROTOCOLS).getOrDefault(name, SecurityProtocol.PLAINTEXT));
    }

    public boolean isForStreams() {
        return listener.name().equals(STREAM) && !isForClients(values, STREAM);
    }

    /** Returns whether the key is set for this listener in particular. */
    public boolean hasOwn(ConfigKey<?> key, String mechanism) {
        return values.isSet(prefix() + key.name()) || values.isSet(prefix() + prefixOf(mechanism) + key.name());
    }

    static boolean isForClients(ConfigValues values, String name) {
        return values.get(NodeKeys.LISTENERS).stream()
                .anyMatch(listener -> listener.name().equals(name));
    }

    /**
     * Returns the listener's protocol from {@code listener.security.protocol.map}, or else the protocol that matches
     * its name. For any other name, returns PLAINTEXT if the node has no security settings, and otherwise empty.
     */
    static Optional<SecurityProtocol> protocol(ConfigValues values, Listener listener) {
        Map<String, SecurityProtocol> protocols = values.get(ListenerKeys.PROTOCOLS);
        SecurityProtocol mapped = protocols.get(listener.name());
        if (mapped != null) {
            return Optional.of(mapped);
        }
        if (SecurityProtocol.names().contains(listener.name())) {
            return Optional.of(SecurityProtocol.forName(listener.name()));
        }
        return isSecured(values) ? Optional.empty() : Optional.of(SecurityProtocol.PLAINTEXT);
    }

    private static boolean isSecured(ConfigValues values) {
        RawSettings node = new RawSettings(values.given());
        return values.get(NodeKeys.LISTENERS).stream().map(Listener::name).anyMatch(node::isSecured)
                || values.given().keySet().stream()
                        .anyMatch(name -> name.startsWith("ssl.")
                                || name.startsWith("sasl.")
                                || (name.startsWith(PREFIX)
                                        && !name.startsWith(PREFIX + "admin.")
                                        && (!name.startsWith(prefixFor(STREAM)) || isForClients(values, STREAM))
                                        && (!name.startsWith(prefixFor(MQTT)) || isForClients(values, MQTT))
                                        && !name.endsWith("." + ListenerKeys.GATEWAY)
                                        && !name.endsWith("." + ListenerKeys.DIRECT)));
    }

    public Listener listener() {
        return listener;
    }

    public SecurityProtocol protocol() {
        return protocol;
    }

    public boolean hasTls() {
        return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
    }

    public boolean hasSasl() {
        return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
    }

    /** Returns the value for this listener. */
    public <T> T get(ConfigKey<T> key) {
        return get(key, "");
    }

    /** Returns the value for this listener and mechanism. {@code listener.name.NAME.MECHANISM.KEY} wins if set. */
    public <T> T get(ConfigKey<T> key, String mechanism) {
        String own = prefix() + prefixOf(mechanism) + key.name();
        return values.get(key.named(values.isSet(own) ? own : nameOf(key)));
    }

    /** Returns the listener-prefixed name of the key if that is set, otherwise the plain name. */
    public String nameOf(ConfigKey<?> key) {
        String own = prefix() + key.name();
        return values.isSet(own) ? own : key.name();
    }

    /** Creates a problem for this listener's value of the key. */
    public ConfigProblem problem(ConfigKey<?> key, String reason) {
        ConfigKey<?> given = key.named(nameOf(key));
        return new ConfigProblem(given.name(), given.shown(values.text(given)), reason);
    }

    /** Returns a failure whose one-line message describes a {@link #problem}. */
    public IOException unusable(ConfigKey<?> key, String reason) {
        return unusable(key, reason, null);
    }

    public IOException unusable(ConfigKey<?> key, String reason, Throwable cause) {
        return new IOException(problem(key, reason).message(), cause);
    }

    /** Returns the settings in the form that Kafka's security classes expect. */
    public Map<String, Object> forKafka() {
        return forKafka("");
    }

    /** Returns the settings of one SASL mechanism in the form that Kafka's security classes expect. */
    public Map<String, Object> forKafka(String mechanism) {
        Map<String, String> texts = new HashMap<>();
        for (String prefix : List.of("", prefix(), prefix() + prefixOf(mechanism))) {
            values.given().forEach((name, text) -> {
                if (name.startsWith(prefix)) {
                    texts.put(name.substring(prefix.length()), text);
                }
            });
        }
        return new HashMap<>(BrokerSecurityConfigs.CONFIG_DEF.parse(texts));
    }

    private static String prefixOf(String mechanism) {
        return mechanism.isEmpty() ? "" : mechanism.toLowerCase(Locale.ROOT) + ".";
    }

    private String prefix() {
        return prefixFor(listener.name());
    }

    /** Returns the prefix of the keys for one listener. */
    static String prefixFor(String listener) {
        return PREFIX + listener.toLowerCase(Locale.ROOT) + ".";
    }
}
