package io.braid.broker.config;

import io.braid.broker.config.key.KafkaKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.TlsKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.QuorumVoter;
import io.braid.log.LogDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stops a node whose peer listeners would change silently. Releases 0.1.0 and 0.2.0 derived neither their addresses nor
 * their security from Kafka's listeners, and releases up to 0.5.0 kept those defaults for such data. Stateless.
 */
final class EarlyData {
    private EarlyData() {}

    /** Returns a problem for each peer setting that the node would derive, unless the operator has requested that. */
    static List<ConfigProblem> problems(Map<String, String> given, Map<String, String> fallbacks) {
        RawSettings node = new RawSettings(given);
        // Early releases reject both of these values.
        boolean requested = node.get(TlsKeys.FROM_LISTENERS)
                || !node.get(KafkaKeys.INTER_BROKER_SECURITY).equals(KafkaKeys.INTER_BROKER_SECURITY.defaultText());
        if (!node.isForKafka() || requested || !hasEarlyData(given, fallbacks)) {
            return List.of();
        }
        RawSettings derived = new RawSettings(KafkaSettings.of(given, fallbacks).texts());
        List<ConfigProblem> problems = new ArrayList<>();
        for (ConfigKey<?> key : List.of(
                TlsKeys.FROM_LISTENERS,
                NodeKeys.RAFT_LISTENER,
                NodeKeys.INTER_BROKER_LISTENER,
                NodeKeys.ADVERTISED_INTER_BROKER_LISTENER)) {
            boolean hasNoPeers = key.equals(NodeKeys.RAFT_LISTENER) && derived.isOnlyController();
            if (derived.has(key) && !node.has(key) && !hasNoPeers) {
                String earlier = fallbacks.getOrDefault(key.name(), key.defaultText());
                problems.add(problem(
                        key, "", earlier.isEmpty() ? "set it to the node's current address" : "set it to " + earlier));
            }
        }
        List<QuorumVoter> voters = derived.get(QuorumKeys.VOTERS);
        if (!voters.isEmpty() && !RaftPorts.controllers(derived).equals(voters)) {
            problems.add(problem(
                    QuorumKeys.VOTERS,
                    node.text(QuorumKeys.VOTERS.name()),
                    "add the current Raft ports, as in 1@host:9093:9094"));
        }
        return problems;
    }

    private static ConfigProblem problem(ConfigKey<?> key, String value, String fix) {
        return new ConfigProblem(
                key.name(),
                value,
                "would follow Kafka's listeners, unlike in the release that created log.dirs; " + fix + ", or set "
                        + TlsKeys.FROM_LISTENERS + "=true on all nodes and restart them together");
    }

    private static boolean hasEarlyData(Map<String, String> given, Map<String, String> fallbacks) {
        Map<String, String> all = new HashMap<>(fallbacks);
        NodeKeys.TABLE.names(NodeKeys.LOG_DIRS.name()).stream()
                .filter(given::containsKey)
                .forEach(name -> all.put(NodeKeys.LOG_DIRS.name(), given.get(name)));
        all.putAll(given);
        return new RawSettings(all)
                .get(NodeKeys.LOG_DIRS).stream()
                        .filter(directory -> directory.indexOf('\0') < 0)
                        .map(Path::of)
                        .anyMatch(LogDirectory::isFromEarlyRelease);
    }
}
