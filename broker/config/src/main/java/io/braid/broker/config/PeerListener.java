package io.braid.broker.config;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.Listener;
import java.util.Optional;
import org.apache.kafka.common.config.types.Password;

/**
 * A secured Kafka listener whose settings protect one kind of connection between nodes.
 *
 * @param settings the listener's protocol and settings
 * @param secret the SASL user name and password that the nodes share; empty if they use only certificates
 */
public record PeerListener(ListenerConfig settings, Optional<Password> secret) {

    /** Returns the listener that protects the connections between brokers, if one does. */
    public static Optional<PeerListener> ofBrokers(ConfigValues values) {
        RawSettings node = new RawSettings(values.given());
        return of(values, PeerSecurity.interBrokerListenerName(node), SaslKeys.INTER_BROKER_MECHANISM);
    }

    /** Returns the listener that protects the connections to and between controllers, if one does. */
    public static Optional<PeerListener> ofControllers(ConfigValues values) {
        return new RawSettings(values.given())
                .controllerListenerName()
                .flatMap(name -> of(values, name, SaslKeys.CONTROLLER_MECHANISM));
    }

    private static Optional<PeerListener> of(ConfigValues values, String name, ConfigKey<String> mechanism) {
        RawSettings node = new RawSettings(values.given());
        if (!PeerSecurity.isDerived(node, name, mechanism)) {
            return Optional.empty();
        }
        Listener listener = node.get(NodeKeys.LISTENERS).stream()
                .filter(client -> client.name().equals(name))
                .findFirst()
                .orElseGet(() -> new Listener(name, node.get(NodeKeys.CONTROLLER_LISTENER)));
        return Optional.of(
                new PeerListener(ListenerConfig.of(values, listener), PeerSecurity.secret(node, name, mechanism)));
    }
}
