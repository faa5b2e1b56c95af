package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.require;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.ConfigType.Wire;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** The keys for the protocol and gateway mode of client listeners. */
public final class ListenerKeys {
    public static final ConfigKey<Map<String, SecurityProtocol>> PROTOCOLS = key(
            "listener.security.protocol.map",
            ConfigType.of(
                    Wire.STRING,
                    "a list of NAME:PROTOCOL, where PROTOCOL is PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL",
                    ListenerKeys::protocols),
            "The security protocol of each listener, by listener name. A listener that is named after a"
                    + " protocol uses that protocol by default.");

    /** Valid only as {@code listener.name.NAME.gateway}. See {@code ListenerConfig}. */
    public static final ConfigKey<Boolean> GATEWAY = key(
            "gateway",
            ConfigType.bool(),
            "false",
            "Whether the listener is a gateway. Its clients see only this node, which forwards their"
                    + " requests to the other brokers.");

    /** Valid only as {@code listener.name.NAME.gateway.direct}. */
    public static final ConfigKey<String> DIRECT = key(
            "gateway.direct",
            ConfigType.text(),
            "The listener whose addresses Braid's own clients can try in order to bypass this gateway and"
                    + " connect to all brokers directly.");

    private ListenerKeys() {}

    private static Map<String, SecurityProtocol> protocols(String text) {
        Map<String, SecurityProtocol> protocols = new HashMap<>();
        ConfigType.split(text).forEach(pair -> {
            int colon = pair.lastIndexOf(':');
            require(colon > 0);
            String name = pair.substring(0, colon).trim().toUpperCase(Locale.ROOT);
            String protocol = pair.substring(colon + 1).trim().toUpperCase(Locale.ROOT);
            require(SecurityProtocol.names().contains(protocol));
            require(protocols.put(name, SecurityProtocol.forName(protocol)) == null);
        });
        return Map.copyOf(protocols);
    }
}
