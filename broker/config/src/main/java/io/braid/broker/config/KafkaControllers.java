package io.braid.broker.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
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
    static final String BOOTSTRAP = "controller.quorum.bootstrap.servers";

    private KafkaControllers() {}

    /**
     * Translates the settings to Braid's keys. Settings that cannot be translated are kept, so that validation rejects
     * them.
     */
    static Map<String, String> translate(Map<String, String> texts) {
        Map<String, String> own = new HashMap<>(texts);
        List<String> names = ConfigType.split(texts.getOrDefault(KafkaKeys.CONTROLLER_LISTENER_NAMES.name(), ""))
                .map(name -> name.toUpperCase(Locale.ROOT) + "://")
                .toList();
        String host = "";
        if (!names.isEmpty() && !texts.containsKey(NodeKeys.CONTROLLER_LISTENER.name())) {
            String listener = removeListener(own, NodeKeys.LISTENERS.name(), names.get(0));
            if (!listener.isEmpty()) {
                own.put(NodeKeys.CONTROLLER_LISTENER.name(), listener);
                host = host(removeListener(own, NodeKeys.ADVERTISED_LISTENERS.name(), names.get(0)));
                freeRaftPort(own);
            }
        }
        if (!names.isEmpty()) {
            advertiseHostName(own);
        }
        // Kafka also ignores the bootstrap servers if the voters are given.
        if (isOnlyController(own, host)
                || !own.getOrDefault(QuorumKeys.VOTERS.name(), "").isBlank()) {
            own.remove(BOOTSTRAP);
        }
        return own;
    }

    /**
     * Removes a sole controller from the voters if its Raft port collides with a client listener. By default, a voter
     * uses its controller port plus one for Raft, and Kafka configurations often give that port to clients. A sole
     * controller that is not listed as a voter needs no Raft port.
     */
    private static void freeRaftPort(Map<String, String> texts) {
        RawSettings node = new RawSettings(texts);
        List<QuorumVoter> voters = node.get(QuorumKeys.VOTERS);
        String id = texts.getOrDefault(
                NodeKeys.NODE_ID.name(), texts.getOrDefault("broker.id", NodeKeys.NODE_ID.defaultText()));
        if (voters.size() == 1
                && !node.has(NodeKeys.RAFT_LISTENER)
                && id.trim().equals(Integer.toString(voters.get(0).id()))
                && node.get(NodeKeys.LISTENERS).stream()
                        .map(Listener::address)
                        .filter(address -> address.isWildcard()
                                || List.of("localhost", "127.0.0.1").contains(address.host()))
                        .anyMatch(address -> address.port() == voters.get(0).raftPort())) {
            texts.remove(QuorumKeys.VOTERS.name());
            texts.remove(BOOTSTRAP);
            texts.put(NodeKeys.RAFT_LISTENER.name(), "127.0.0.1:0");
        }
    }

    /** Advertises the machine's canonical name for listeners without a host, as Kafka does by default. */
    private static void advertiseHostName(Map<String, String> texts) {
        RawSettings node = new RawSettings(texts);
        if (node.has(NodeKeys.ADVERTISED_LISTENERS)) {
            return;
        }
        List<String> advertised = new ArrayList<>();
        try {
            for (Listener listener : node.get(NodeKeys.LISTENERS)) {
                if (listener.address().host().isEmpty()) {
                    HostPort address = new HostPort(
                            InetAddress.getLocalHost().getCanonicalHostName(),
                            listener.address().port());
                    advertised.add(new Listener(listener.name(), address).toString());
                }
            }
        } catch (UnknownHostException e) {
            return; // Validation then reports that advertised.listeners is required.
        }
        if (!advertised.isEmpty()) {
            texts.put(NodeKeys.ADVERTISED_LISTENERS.name(), String.join(",", advertised));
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
