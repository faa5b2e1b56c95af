package io.braid.broker.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Finds Kafka settings that require TLS or SASL between nodes and are not satisfied. Braid's peer listeners use mutual
 * TLS with {@code cluster.tls.*} instead; they are also safe on the loopback interface. Stateless.
 */
final class PeerSecurity {
    private static final String INTER_BROKER_LISTENER_NAME = "inter.broker.listener.name";

    private PeerSecurity() {}

    /** Returns the name of the listener that Kafka's brokers would use to reach each other. */
    static String interBrokerListenerName(RawSettings node) {
        return node.texts()
                .getOrDefault(INTER_BROKER_LISTENER_NAME, node.get(KafkaKeys.INTER_BROKER_SECURITY))
                .toUpperCase(Locale.ROOT);
    }

    /** Returns a problem for each setting that requires more security than the peer listeners have. */
    static List<ConfigProblem> unmet(RawSettings node) {
        List<ConfigProblem> problems = new ArrayList<>();
        if (!node.get(TlsKeys.KEY).isEmpty()) {
            return problems;
        }
        List<Role> roles = node.get(NodeKeys.PROCESS_ROLES);
        if (roles.contains(Role.BROKER)) {
            for (String key : List.of(KafkaKeys.INTER_BROKER_SECURITY.name(), INTER_BROKER_LISTENER_NAME)) {
                require(node, key, NodeKeys.INTER_BROKER_LISTENER, problems);
            }
        }
        if (roles.contains(Role.CONTROLLER)) {
            require(node, KafkaKeys.CONTROLLER_LISTENER_NAMES.name(), NodeKeys.CONTROLLER_LISTENER, problems);
        }
        return problems;
    }

    private static void require(RawSettings node, String key, ConfigKey<HostPort> peers, List<ConfigProblem> problems) {
        String names = node.texts().getOrDefault(key, "");
        String host = node.get(peers).host();
        boolean loopback = host.equals("localhost") || host.equals("::1") || host.matches("127\\.[\\d.]+");
        if (!loopback && ConfigType.split(names.toUpperCase(Locale.ROOT)).anyMatch(node::isSecured)) {
            problems.add(new ConfigProblem(
                    key,
                    names,
                    "requires TLS or SASL between nodes, but " + peers.name()
                            + " has neither; set cluster.tls.key.file, cluster.tls.certificate.file and"
                            + " cluster.tls.authority.file"));
        }
    }
}
