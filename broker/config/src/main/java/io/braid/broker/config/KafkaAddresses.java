package io.braid.broker.config;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.Role;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Derives the addresses that a configuration written for Kafka leaves out. Stateless. */
final class KafkaAddresses {
    /** The distance from Kafka's inter-broker port to Braid's, so that brokers on one machine get different ports. */
    static final int INTER_BROKER_OFFSET = 600;

    private KafkaAddresses() {}

    /** Adds the addresses of the peer listeners to the settings, whose controller listener has already been translated. */
    static void derivePeerAddresses(RawSettings node, RawSettings fallbacks) {
        if (node.get(NodeKeys.PROCESS_ROLES).contains(Role.BROKER)) {
            interBroker(node, fallbacks);
        }
        if (node.get(QuorumKeys.VOTERS).size() > 1 || node.has(QuorumKeys.BOOTSTRAP_SERVERS)) {
            HostPort controller = node.get(NodeKeys.CONTROLLER_LISTENER);
            if (node.has(NodeKeys.CONTROLLER_LISTENER)) {
                // Only the host matters: the list of controllers determines the port.
                node.setIfAbsent(NodeKeys.RAFT_LISTENER, new HostPort(bindHost(controller), 0));
            }
        }
    }

    /** Advertises the machine's canonical name for listeners without a host, as Kafka does. */
    static void advertiseHostName(RawSettings node) {
        if (!node.get(NodeKeys.PROCESS_ROLES).contains(Role.BROKER) || !node.isValid(NodeKeys.ADVERTISED_LISTENERS)) {
            return;
        }
        List<Listener> advertised = new ArrayList<>(node.get(NodeKeys.ADVERTISED_LISTENERS));
        for (Listener listener : node.get(NodeKeys.LISTENERS)) {
            if (listener.address().host().isEmpty()
                    && find(advertised, listener.name()).isEmpty()) {
                advertised.add(listener);
            }
        }
        if (advertised.stream().noneMatch(listener -> listener.address().host().isEmpty())) {
            return;
        }
        String host;
        try {
            host = InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            return; // Validation then reports that advertised.listeners needs a host.
        }
        node.texts()
                .put(
                        NodeKeys.ADVERTISED_LISTENERS.name(),
                        advertised.stream()
                                .map(listener -> listener.address().host().isEmpty()
                                        ? new Listener(
                                                listener.name(),
                                                new HostPort(
                                                        host, listener.address().port()))
                                        : listener)
                                .map(Listener::toString)
                                .collect(Collectors.joining(",")));
    }

    /** Binds and advertises Braid's inter-broker listener on the hosts of Kafka's. */
    private static void interBroker(RawSettings node, RawSettings fallbacks) {
        String name = PeerSecurity.interBrokerListenerName(node);
        Optional<Listener> kafka = find(node.get(NodeKeys.LISTENERS), name);
        // An inter.broker.listener with a host advertises that host, which can differ from the one for clients.
        boolean hasHost = node.has(NodeKeys.INTER_BROKER_LISTENER)
                && !node.get(NodeKeys.INTER_BROKER_LISTENER).isWildcard();
        if (kafka.isEmpty() || hasHost || node.has(NodeKeys.ADVERTISED_INTER_BROKER_LISTENER)) {
            return;
        }
        HostPort advertised = find(node.get(NodeKeys.ADVERTISED_LISTENERS), name)
                .orElse(kafka.get())
                .address();
        boolean unprotected = node.isSecured(name) && !PeerSecurity.protectsBrokers(node);
        if (advertised.isWildcard() || (unprotected && node.isOnlyController())) {
            return;
        }
        HostPort bound = kafka.get().address();
        node.setIfAbsent(
                NodeKeys.INTER_BROKER_LISTENER,
                new HostPort(
                        advertised.isLoopback() ? advertised.host() : bindHost(bound),
                        interBrokerPort(node, fallbacks, bound.port())));
        HostPort own = node.get(NodeKeys.INTER_BROKER_LISTENER);
        if (own.isWildcard() || own.host().equals(bound.host())) {
            node.setIfAbsent(NodeKeys.ADVERTISED_INTER_BROKER_LISTENER, new HostPort(advertised.host(), own.port()));
        }
    }

    private static int interBrokerPort(RawSettings node, RawSettings fallbacks, int kafkaPort) {
        Set<Integer> taken = new HashSet<>();
        node.get(NodeKeys.LISTENERS)
                .forEach(listener -> taken.add(listener.address().port()));
        int controller = node.get(NodeKeys.CONTROLLER_LISTENER).port();
        taken.addAll(List.of(
                controller, controller + 1, node.get(NodeKeys.ADMIN_LISTENER).port()));
        int usual = fallbacks.get(NodeKeys.INTER_BROKER_LISTENER).port();
        if (fallbacks.has(NodeKeys.INTER_BROKER_LISTENER) && !taken.contains(usual)) {
            return usual;
        }
        int derived = HostPort.shifted(kafkaPort, INTER_BROKER_OFFSET);
        return kafkaPort == 0 || taken.contains(derived) ? 0 : derived;
    }

    private static String bindHost(HostPort address) {
        return address.host().isEmpty() ? "0.0.0.0" : address.host();
    }

    private static Optional<Listener> find(List<Listener> listeners, String name) {
        return listeners.stream()
                .filter(listener -> listener.name().equals(name))
                .findFirst();
    }
}
