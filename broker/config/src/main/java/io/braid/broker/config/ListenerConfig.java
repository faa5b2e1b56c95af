package io.braid.broker.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * What one listener for clients speaks, and its settings: those of {@code listener.name.NAME.KEY}, else those of {@code
 * KEY}. Immutable.
 */
public final class ListenerConfig {
    static final String PREFIX = "listener.name.";

    /** What {@code admin.listener} is called in keys for listeners. */
    static final String ADMIN = "ADMIN";

    private final ConfigValues values;
    private final Listener listener;
    private final SecurityProtocol protocol;

    private ListenerConfig(ConfigValues values, Listener listener, SecurityProtocol protocol) {
        this.values = values;
        this.listener = Objects.requireNonNull(listener);
        this.protocol = Objects.requireNonNull(protocol);
    }

    /**
     * The settings of one of the node's listeners.
     *
     * @param listener from the same values
     */
    public static ListenerConfig of(ConfigValues values, Listener listener) {
        SecurityProtocol protocol = protocol(values, listener)
                .orElseThrow(() -> new IllegalArgumentException("no protocol for " + listener));
        return new ListenerConfig(values, listener, protocol);
    }

    /**
     * The settings of {@code admin.listener}, which are those of a listener called ADMIN. It speaks SSL if {@code listener.security.protocol.map} says so,
     * and else PLAINTEXT, also where clients have a listener of that name.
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

    static boolean isForClients(ConfigValues values, String name) {
        return values.get(NodeKeys.LISTENERS).stream()
                .anyMatch(listener -> listener.name().equals(name));
    }

    /**
     * What a listener speaks: what {@code listener.security.protocol.map} says, else what its name is. Any other name stands for
     * PLAINTEXT as long as nothing of the node is secured; empty if something is.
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

    private static SecurityProtocol namedLike(Listener listener) {
        return SecurityProtocol.names().contains(listener.name())
                ? SecurityProtocol.forName(listener.name())
                : SecurityProtocol.PLAINTEXT;
    }

    private static boolean isSecured(ConfigValues values) {
        Map<String, SecurityProtocol> protocols = values.get(ListenerKeys.PROTOCOLS);
        return values.get(NodeKeys.LISTENERS).stream()
                        .map(listener -> protocols.getOrDefault(listener.name(), namedLike(listener)))
                        .anyMatch(protocol -> protocol != SecurityProtocol.PLAINTEXT)
                || values.given().keySet().stream()
                        .anyMatch(name -> name.startsWith("ssl.")
                                || name.startsWith("sasl.")
                                || (name.startsWith(PREFIX)
                                        && !name.startsWith(PREFIX + "admin.")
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

    /** The value for this listener. */
    public <T> T get(ConfigKey<T> key) {
        return get(key, "");
    }

    /** The value for this listener and a SASL mechanism: {@code listener.name.NAME.MECHANISM.KEY} is the strongest. */
    public <T> T get(ConfigKey<T> key, String mechanism) {
        String own = prefix() + prefixOf(mechanism) + key.name();
        return values.get(key.named(values.isGiven(own) ? own : nameOf(key)));
    }

    /** The name under which a key is given for this listener; its own where it is not given at all. */
    public String nameOf(ConfigKey<?> key) {
        String own = prefix() + key.name();
        return values.isGiven(own) ? own : key.name();
    }

    /** A problem with the value for this listener. */
    public ConfigProblem problem(ConfigKey<?> key, String reason) {
        ConfigKey<?> given = key.named(nameOf(key));
        return new ConfigProblem(given.name(), given.shown(values.text(given)), reason);
    }

    /** The settings as Kafka's classes take them. */
    public Map<String, Object> forKafka() {
        return forKafka("");
    }

    /** The same for one SASL mechanism. */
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
        return PREFIX + listener.name().toLowerCase(Locale.ROOT) + ".";
    }
}
