package io.braid.broker.config;

import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.QuorumKeys;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.QuorumVoter;
import io.braid.broker.config.value.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Chooses the Raft ports of a configuration that was written for Kafka, which has one port per controller. The Raft port
 * is the next one, unless the configuration uses it for something else. Nodes can therefore choose differently, and they
 * exchange their choices when they first start. Stateless.
 */
final class RaftPorts {
    /** The distance from the controller port to the Raft port if the next port is in use. */
    static final int ALTERNATIVE_OFFSET = 501;

    private RaftPorts() {}

    /** Returns the controllers, whose ids are unknown if only the bootstrap servers list them. */
    static List<QuorumVoter> controllers(RawSettings node) {
        List<QuorumVoter> voters = node.get(QuorumKeys.VOTERS);
        if (!voters.isEmpty() && !areImplicit(node)) {
            return voters;
        }
        int offset = offset(node);
        return listed(node).stream()
                .map(voter -> new QuorumVoter(
                        voter.id(),
                        voter.host(),
                        voter.controllerPort(),
                        HostPort.shifted(voter.controllerPort(), offset)))
                .toList();
    }

    /** Returns this controller's Raft port, or empty if it opens none. */
    static OptionalInt own(RawSettings node) {
        List<QuorumVoter> controllers = controllers(node);
        if (controllers.isEmpty() || !node.get(NodeKeys.PROCESS_ROLES).contains(Role.CONTROLLER)) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(self(node, controllers)
                .map(QuorumVoter::raftPort)
                .orElseGet(() ->
                        HostPort.shifted(node.get(NodeKeys.CONTROLLER_LISTENER).port(), offset(node))));
    }

    /** Returns whether a new controller must query the others for their ids or Raft ports. */
    static boolean needDiscovery(RawSettings node) {
        return node.get(QuorumKeys.VOTERS).isEmpty()
                ? !listed(node).isEmpty()
                : node.get(QuorumKeys.VOTERS).size() > 1 && areImplicit(node);
    }

    private static boolean areImplicit(RawSettings node) {
        return node.isForKafka()
                && ConfigType.split(node.text(QuorumKeys.VOTERS.name()))
                        .noneMatch(voter -> voter.matches(".*:\\d+:\\d+"));
    }

    private static List<QuorumVoter> listed(RawSettings node) {
        List<QuorumVoter> voters = node.get(QuorumKeys.VOTERS);
        return !voters.isEmpty()
                ? voters
                : node.get(QuorumKeys.BOOTSTRAP_SERVERS).stream()
                        .map(server -> new QuorumVoter(QuorumVoter.UNKNOWN_ID, server.host(), server.port(), 0))
                        .toList();
    }

    private static int offset(RawSettings node) {
        List<QuorumVoter> controllers = listed(node);
        int next = 1
                + self(node, controllers)
                        .map(QuorumVoter::controllerPort)
                        .orElse(node.get(NodeKeys.CONTROLLER_LISTENER).port());
        boolean usedByClients = node.get(NodeKeys.PROCESS_ROLES).contains(Role.BROKER)
                && node.get(NodeKeys.LISTENERS).stream()
                        .anyMatch(listener -> listener.address().port() == next);
        boolean usedByController = controllers.stream()
                .anyMatch(one -> controllers.stream()
                        .anyMatch(other ->
                                other.host().equals(one.host()) && other.controllerPort() == one.controllerPort() + 1));
        return usedByClients || usedByController ? ALTERNATIVE_OFFSET : 1;
    }

    private static Optional<QuorumVoter> self(RawSettings node, List<QuorumVoter> controllers) {
        int id = node.get(NodeKeys.NODE_ID);
        return controllers.stream().filter(voter -> voter.id() == id).findFirst();
    }
}
