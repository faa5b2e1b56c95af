package io.braid.broker.config;

import io.braid.broker.config.key.KafkaKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.key.SaslKeys;
import io.braid.broker.config.key.TlsKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.types.Password;

/**
 * Decides how a node satisfies Kafka settings that require TLS or SASL between nodes. Braid's peer listeners use TLS, with
 * the files of {@code cluster.tls.*} or with the settings of a {@link PeerListener}. They are also safe on the loopback
 * interface. Stateless.
 */
public final class PeerSecurity {
    private PeerSecurity() {}

    /** Returns the name of the listener that Kafka's brokers would use to reach each other. */
    static String interBrokerListenerName(RawSettings node) {
        return node.texts()
                .getOrDefault(KafkaKeys.INTER_BROKER_LISTENER_NAME.name(), node.get(KafkaKeys.INTER_BROKER_SECURITY))
                .toUpperCase(Locale.ROOT);
    }

    /** Returns whether the user has left the peer listeners to Kafka's listener settings. */
    static boolean isDerivedByDefault(RawSettings node) {
        return node.controllerListenerName().isPresent()
                && Stream.<ConfigKey<?>>of(
                                TlsKeys.FROM_LISTENERS,
                                TlsKeys.KEY,
                                NodeKeys.CONTROLLER_LISTENER,
                                NodeKeys.RAFT_LISTENER,
                                NodeKeys.INTER_BROKER_LISTENER,
                                NodeKeys.ADVERTISED_INTER_BROKER_LISTENER)
                        .noneMatch(node::has);
    }

    /** Returns whether the settings of this listener secure the connections between nodes. */
    static boolean isDerived(RawSettings node, String listener, ConfigKey<String> mechanism) {
        return node.get(TlsKeys.FROM_LISTENERS)
                && (node.protocol(listener).name().endsWith("SSL")
                        || secret(node, listener, mechanism).isPresent());
    }

    static boolean protectsBrokers(RawSettings node) {
        return !node.get(TlsKeys.KEY).isEmpty()
                || isDerived(node, interBrokerListenerName(node), SaslKeys.INTER_BROKER_MECHANISM);
    }

    /** Returns the user name and password with which a Kafka node would authenticate on a SASL listener. */
    static Optional<Password> secret(RawSettings node, String listener, ConfigKey<String> mechanism) {
        String jaas = SaslKeys.JAAS.name();
        return Stream.of(JaasFile.keyOf(listener, node.get(mechanism)), ListenerConfig.prefixFor(listener) + jaas, jaas)
                .map(node::text)
                .filter(entry -> !entry.isEmpty() && node.hasSasl(listener))
                .findFirst()
                .map(JaasFile::options)
                .filter(options -> options.get("password") instanceof String password && !password.isEmpty())
                .map(options -> new Password(options.get("username") + "\0" + options.get("password")));
    }

    /** Returns a problem for each setting that requires more security than the peer listeners have. */
    static List<ConfigProblem> unmet(RawSettings node) {
        List<ConfigProblem> problems = new ArrayList<>();
        if (!node.get(TlsKeys.KEY).isEmpty()) {
            node.controllerListenerName()
                    .filter(name -> node.isSecured(name) && isRaftOpen(node))
                    .ifPresent(
                            name -> problems.add(
                                    new ConfigProblem(
                                            NodeKeys.RAFT_LISTENER.name(),
                                            node.get(NodeKeys.RAFT_LISTENER).toString(),
                                            "has no TLS, although the listener " + name
                                                    + " is secured; set raft.tls.key.file, raft.tls.certificate.file and raft.tls.authority.file")));
            return problems;
        }

        if (isBrokerRemote(node)) {
            for (ConfigKey<?> key : List.of(KafkaKeys.INTER_BROKER_SECURITY, KafkaKeys.INTER_BROKER_LISTENER_NAME)) {
                require(node, key, SaslKeys.INTER_BROKER_MECHANISM, NodeKeys.INTER_BROKER_LISTENER.name())
                        .ifPresent(problems::add);
            }
        }
        if (areControllersRemote(node)) {
            String subject =
                    isController(node) ? NodeKeys.CONTROLLER_LISTENER.name() : "the connection to the controllers";
            require(node, KafkaKeys.CONTROLLER_LISTENER_NAMES, SaslKeys.CONTROLLER_MECHANISM, subject)
                    .ifPresent(problems::add);
        }
        return problems;
    }

    /**
     * Returns whether a secured node uses plaintext between machines, which the operator has not accepted. A Kafka
     * configuration accepts it by naming a PLAINTEXT listener.
     */
    public static boolean hasGap(ConfigValues values) {
        RawSettings node = new RawSettings(values.given());
        return gap(node).isPresent()
                || (!node.get(TlsKeys.ALLOW_PLAINTEXT) && !unmet(node).isEmpty());
    }

    /** Returns the problem of a secured node whose peer listeners give other machines full access. */
    static Optional<ConfigProblem> gap(RawSettings node) {
        boolean hasKey = !node.get(TlsKeys.KEY).isEmpty();
        boolean open = isRaftOpen(node)
                || (!hasKey && ((isBrokerRemote(node) && !protectsBrokers(node)) || areControllersRemote(node)));
        boolean secured = hasKey || (!node.isForKafka() && !node.restrictions().isEmpty());
        if (!secured || !open || node.get(TlsKeys.ALLOW_PLAINTEXT)) {
            return Optional.empty();
        }
        return Optional.of(new ConfigProblem(
                (hasKey ? QuorumKeys.RAFT_TLS_KEY : TlsKeys.KEY).name(),
                "",
                "the node is secured, but its connections to other nodes have no TLS and grant full access; set"
                        + " cluster.tls.* and raft.tls.*, as braid secure does, or set " + TlsKeys.ALLOW_PLAINTEXT
                        + "=true if no client can reach controller.listener, raft.listener and inter.broker.listener"));
    }

    private static boolean isController(RawSettings node) {
        return node.get(NodeKeys.PROCESS_ROLES).contains(Role.CONTROLLER);
    }

    private static boolean isBrokerRemote(RawSettings node) {
        return node.get(NodeKeys.PROCESS_ROLES).contains(Role.BROKER)
                && !node.get(NodeKeys.INTER_BROKER_LISTENER).isLoopback();
    }

    private static boolean areControllersRemote(RawSettings node) {
        Stream<HostPort> addresses = isController(node)
                ? Stream.of(node.get(NodeKeys.CONTROLLER_LISTENER))
                : RaftPorts.controllers(node).stream().map(voter -> new HostPort(voter.host(), voter.controllerPort()));
        return !addresses.allMatch(HostPort::isLoopback);
    }

    /** Ignores the security that Raft can derive from Kafka's controller listener. */
    private static boolean isRaftOpen(RawSettings node) {
        return isController(node)
                && !RaftPorts.controllers(node).isEmpty() // a standalone node opens no Raft port
                && node.get(QuorumKeys.RAFT_TLS_KEY).isEmpty()
                && !node.get(NodeKeys.RAFT_LISTENER).isLoopback();
    }

    private static Optional<ConfigProblem> require(
            RawSettings node, ConfigKey<?> key, ConfigKey<String> mechanism, String subject) {
        String names = node.text(key.name());
        String name =
                ConfigType.split(names.toUpperCase(Locale.ROOT)).findFirst().orElse("");
        if (!node.isSecured(name) || isDerived(node, name, mechanism)) {
            return Optional.empty();
        }
        String fix = node.get(TlsKeys.FROM_LISTENERS)
                ? "set " + mechanism + " and give its JAAS entry a username and a password"
                : "set " + TlsKeys.FROM_LISTENERS + "=true on all nodes";
        return Optional.of(
                new ConfigProblem(
                        key.name(),
                        names,
                        "requires TLS or SASL between nodes, but " + subject + " has neither; " + fix
                                + ", or set cluster.tls.key.file, cluster.tls.certificate.file and cluster.tls.authority.file"));
    }
}
