package io.braid.broker.config;

import io.braid.broker.config.key.KafkaKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.Listener;
import io.braid.broker.config.value.QuorumVoter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Translates the controller settings of a configuration written for Apache Kafka. In Kafka, the controller listener is
 * one of {@code listeners}, identified by {@code controller.listener.names}, and a single controller lists itself in
 * {@code controller.quorum.bootstrap.servers}. Stateless.
 */
final class KafkaControllers {
    private static final String BOOTSTRAP = QuorumKeys.BOOTSTRAP_SERVERS.name();

    private KafkaControllers() {}

    /** Translates the settings in place, and adds the names of those that have no effect to {@code dropped}. */
    static void translate(RawSettings node, List<String> dropped) {
        Map<String, String> own = node.texts();
        List<String> names = node.get(KafkaKeys.CONTROLLER_LISTENER_NAMES);
        // Kafka also ignores the bootstrap servers if the voters are given.
        if (!node.text(QuorumKeys.VOTERS.name()).isBlank() && own.remove(BOOTSTRAP) != null) {
            dropped.add(BOOTSTRAP);
        }
        String host = "";
        if (!names.isEmpty() && !node.has(NodeKeys.CONTROLLER_LISTENER)) {
            for (String other : names.subList(1, names.size())) {
                removeListener(own, NodeKeys.ADVERTISED_LISTENERS.name(), other + "://");
                if (!removeListener(own, NodeKeys.LISTENERS.name(), other + "://")
                        .isEmpty()) {
                    dropped.add("listeners[" + other + "]");
                }
            }
            String listener = removeListener(own, NodeKeys.LISTENERS.name(), names.get(0) + "://");
            host = host(removeListener(own, NodeKeys.ADVERTISED_LISTENERS.name(), names.get(0) + "://"));
            if (!listener.isEmpty()) {
                own.put(NodeKeys.CONTROLLER_LISTENER.name(), listener);
                freeRaftPort(node);
            }
        }
        if (isOnlyController(own, host)) {
            own.remove(BOOTSTRAP);
        }
    }

    /**
     * Removes a sole controller from the voters if its Raft port collides with a client listener. By default, a voter
     * uses its controller port plus one for Raft, and Kafka configurations often give that port to clients. A sole
     * controller that is not listed as a voter needs no Raft port.
     */
    private static void freeRaftPort(RawSettings node) {
        List<QuorumVoter> voters = node.get(QuorumKeys.VOTERS);
        if (voters.size() == 1
                && !node.has(NodeKeys.RAFT_LISTENER)
                && voters.get(0).id() == node.get(NodeKeys.NODE_ID)
                && node.get(NodeKeys.LISTENERS).stream()
                        .map(Listener::address)
                        .filter(address -> address.isWildcard() || address.isLoopback())
                        .anyMatch(address -> address.port() == voters.get(0).raftPort())) {
            node.texts().remove(QuorumKeys.VOTERS.name());
            node.setIfAbsent(NodeKeys.RAFT_LISTENER, "127.0.0.1:0");
        }
    }

    /** Removes a listener from a list and returns its address, or an empty string if it is not in the list. */
    private static String removeListener(Map<String, String> texts, String key, String prefix) {
        Map<Boolean, List<String>> listeners = ConfigType.split(texts.getOrDefault(key, ""))
                .collect(Collectors.partitioningBy(
                        text -> text.toUpperCase(Locale.ROOT).startsWith(prefix)));
        if (listeners.get(true).size() != 1) {
            return "";
        }
        if (listeners.get(false).isEmpty()) {
            texts.remove(key);
        } else {
            texts.put(key, String.join(",", listeners.get(false)));
        }
        return listeners.get(true).get(0).substring(prefix.length());
    }

    /**
     * Returns whether the bootstrap servers name only this controller.
     *
     * @param host the advertised host of this controller; empty if not configured
     */
    private static boolean isOnlyController(Map<String, String> texts, String host) {
        String address = texts.getOrDefault(BOOTSTRAP, "").trim();
        String listener =
                texts.getOrDefault(NodeKeys.CONTROLLER_LISTENER.name(), NodeKeys.CONTROLLER_LISTENER.defaultText());
        String roles = texts.getOrDefault(NodeKeys.PROCESS_ROLES.name(), NodeKeys.PROCESS_ROLES.defaultText());
        return !texts.containsKey(QuorumKeys.VOTERS.name())
                && ConfigType.split(roles).anyMatch("controller"::equalsIgnoreCase)
                && port(address).equals(port(listener))
                && List.of(host, host(listener), "localhost", "127.0.0.1", "[::1]")
                        .contains(host(address));
    }

    private static String host(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    private static String port(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }
}
