package io.braid.broker.config;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.TlsKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The defaults of a container image, from the {@code BRAID_FALLBACK_*} variables. They rank below every other source.
 * Addresses depend on each other, so a fallback address is also dropped or adapted if it does not fit the user's listeners.
 * Stateless.
 */
final class Fallbacks {
    static final String PREFIX = "BRAID_FALLBACK_";

    private static final String META_PROPERTIES = "meta.properties";

    private Fallbacks() {}

    /** Returns the fallbacks that apply, given the user's settings after translation to Braid's keys. */
    static Map<String, String> applicable(Map<String, String> fallbacks, Map<String, String> given) {
        Map<String, String> used = new HashMap<>(fallbacks);
        used.keySet().removeIf(key -> NodeKeys.TABLE.names(key).stream().anyMatch(given::containsKey));
        if (used.isEmpty()) {
            return used;
        }
        Map<String, String> all = new HashMap<>(given);
        all.putAll(used);
        RawSettings node = new RawSettings(all);
        fitAdvertisedListeners(used, node);
        fitInterBrokerAddress(used, node);
        avoidClientPorts(used, node);
        if (!node.restrictions().isEmpty() && !node.has(TlsKeys.KEY)) {
            keepPeerListenersLocal(used, node);
        }
        return used;
    }

    /** Keeps an advertised address only for an existing listener that binds to all interfaces. */
    private static void fitAdvertisedListeners(Map<String, String> used, RawSettings node) {
        List<String> wildcards = node.get(NodeKeys.LISTENERS).stream()
                .filter(listener -> listener.address().isWildcard())
                .map(listener -> listener.name() + "://")
                .toList();
        used.computeIfPresent(NodeKeys.ADVERTISED_LISTENERS.name(), (key, text) -> {
            String fitting = ConfigType.split(text)
                    .filter(listener -> wildcards.stream().anyMatch(listener::startsWith))
                    .collect(Collectors.joining(","));
            return fitting.isEmpty() ? null : fitting;
        });
    }

    /** Keeps the advertised inter-broker address only if that listener binds to all interfaces. */
    private static void fitInterBrokerAddress(Map<String, String> used, RawSettings node) {
        if (!node.get(NodeKeys.INTER_BROKER_LISTENER).isWildcard()) {
            used.remove(NodeKeys.ADVERTISED_INTER_BROKER_LISTENER.name());
        }
    }

    /** Moves fallback peer listeners off client ports. Kafka configurations often give 9093 to 9095 to clients. */
    private static void avoidClientPorts(Map<String, String> used, RawSettings node) {
        for (ConfigKey<HostPort> key :
                List.of(NodeKeys.CONTROLLER_LISTENER, NodeKeys.RAFT_LISTENER, NodeKeys.INTER_BROKER_LISTENER)) {
            HostPort address = node.get(key);
            if (used.containsKey(key.name())
                    && !(key.equals(NodeKeys.CONTROLLER_LISTENER) && node.has(QuorumKeys.VOTERS))
                    && node.get(NodeKeys.LISTENERS).stream()
                            .anyMatch(l -> l.address().port() == address.port())) {
                used.put(key.name(), address.onAnyPort().toString());
                if (key.equals(NodeKeys.INTER_BROKER_LISTENER)) {
                    used.computeIfPresent(
                            NodeKeys.ADVERTISED_INTER_BROKER_LISTENER.name(),
                            (name, text) -> text.replaceFirst("\\d+$", "0"));
                }
            }
        }
    }

    /** Drops the fallback peer addresses of a secured single node: without TLS, they would bypass authentication. */
    private static void keepPeerListenersLocal(Map<String, String> used, RawSettings node) {
        int voters = node.get(QuorumKeys.VOTERS).size();
        String advertised = NodeKeys.ADVERTISED_INTER_BROKER_LISTENER.name();
        boolean single = node.isOnlyController()
                && (used.containsKey(advertised) || !node.texts().containsKey(advertised));
        if (!single) {
            return;
        }
        if (used.remove(NodeKeys.INTER_BROKER_LISTENER.name()) != null) {
            used.remove(advertised);
        }
        if (voters == 0) {
            used.remove(NodeKeys.CONTROLLER_LISTENER.name());
            used.remove(NodeKeys.RAFT_LISTENER.name());
        }
    }

    /**
     * Returns the fallback for {@code log.dirs} if it holds a node's data and the given directories do not. Container
     * images up to release 0.2.0 stored their data in the fallback directory even if the configuration file or a
     * {@code KAFKA_*} variable named other directories.
     */
    static Optional<String> directoriesWithData(Map<String, String> fallbacks, String given) {
        return Optional.ofNullable(fallbacks.get(NodeKeys.LOG_DIRS.name()))
                .filter(directories -> holdsData(directories) && !holdsData(given));
    }

    private static boolean holdsData(String directories) {
        return ConfigType.split(directories)
                .anyMatch(
                        directory -> directory.indexOf('\0') < 0 && Files.exists(Path.of(directory, META_PROPERTIES)));
    }
}
