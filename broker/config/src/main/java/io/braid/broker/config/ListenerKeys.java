package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.require;

import io.braid.broker.config.ConfigType.Wire;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Keys that say what the listeners for clients speak. */
public final class ListenerKeys {
    public static final ConfigKey<Map<String, SecurityProtocol>> PROTOCOLS = key(
            "listener.security.protocol.map",
            ConfigType.of(
                    Wire.STRING,
                    "a list of NAME:PROTOCOL, where a protocol is PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
                    ListenerKeys::protocols),
            "",
            "",
            "What the listeners speak, by their names. A listener that is called like a protocol speaks that one.");

    /** Only as {@code listener.name.NAME.gateway}, see {@link ListenerConfig}. */
    public static final ConfigKey<Boolean> GATEWAY = key(
            "gateway",
            ConfigType.bool(),
            "false",
            "",
            "Whether clients of the listener see one node, this one, which passes on what other brokers serve.");

    /** Only as {@code listener.name.NAME.gateway.direct}. */
    public static final ConfigKey<String> DIRECT = key(
            "gateway.direct",
            ConfigType.text(),
            "",
            "",
            "Listener whose addresses Braid's own clients of this gateway may try, to reach all brokers without it.");

    private ListenerKeys() {}

    private static Map<String, SecurityProtocol> protocols(String text) {
        Map<String, SecurityProtocol> protocols = new HashMap<>();
        ConfigType.split(text).forEach(pair -> {
            int colon = pair.lastIndexOf(':');
            require(colon > 0);
            String name = pair.substring(0, colon).trim().toUpperCase(Locale.ROOT);
            String protocol = pair.substring(colon + 1).trim();
            require(SecurityProtocol.names().contains(protocol));
            require(protocols.put(name, SecurityProtocol.forName(protocol)) == null);
        });
        return Map.copyOf(protocols);
    }
}
