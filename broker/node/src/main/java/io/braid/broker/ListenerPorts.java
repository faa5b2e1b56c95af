package io.braid.broker;

import io.braid.broker.config.ConfigKey;
import io.braid.broker.config.HostPort;
import io.braid.broker.config.Listener;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeKeys;
import io.braid.broker.config.QuorumVoter;
import io.braid.protocol.network.ReservedPort;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The addresses that a node will listen on. All are tried before anything else starts, so that whoever has to change some hears of all of
 * them at once. Those of clients are kept until the node can answer: an open port is one that answers. Owned by the thread that starts and
 * stops the node.
 */
final class ListenerPorts implements AutoCloseable {
    private final List<ReservedPort> clients = new ArrayList<>();
    private final List<ReservedPort> others = new ArrayList<>();
    private final List<String> refused = new ArrayList<>();
    private boolean inUse;

    private ListenerPorts() {}

    /** @throws NodeStartException an address cannot be had; names each, with its key, and what to do */
    static ListenerPorts reserve(NodeConfig config) throws NodeStartException, IOException {
        ListenerPorts ports = new ListenerPorts();
        try {
            ports.takeAll(config);
            if (!ports.refused.isEmpty()) {
                throw new NodeStartException(
                        "cannot listen on " + String.join(", ", ports.refused) + "; " + ports.remedy(config));
            }
        } catch (NodeStartException | RuntimeException e) {
            ports.close();
            throw e;
        }
        closeAll(ports.others); // their listeners begin at once
        return ports;
    }

    /** Reserved for each of {@code listeners}, in their order. */
    List<ReservedPort> clients() {
        return clients;
    }

    private void takeAll(NodeConfig config) {
        NodeConfig.Listeners listeners = config.listeners();
        if (config.node().isBroker()) {
            for (Listener listener : listeners.clients()) {
                take(NodeKeys.LISTENERS, listener, listener.address(), clients);
            }
            take(NodeKeys.INTER_BROKER_LISTENER, listeners.interBroker());
        }
        if (config.node().isController()) {
            take(NodeKeys.CONTROLLER_LISTENER, listeners.controller());
            for (QuorumVoter voter : config.quorum().voters()) {
                if (voter.id() == config.node().nodeId()) {
                    take(NodeKeys.RAFT_LISTENER, new HostPort(listeners.raft().host(), voter.raftPort()));
                }
            }
        }
        take(NodeKeys.ADMIN_LISTENER, listeners.admin());
    }

    private void take(ConfigKey<?> key, HostPort address) {
        take(key, address, address, others);
    }

    /** @param value of the key, as it is shown */
    private void take(ConfigKey<?> key, Object value, HostPort address, List<ReservedPort> into) {
        try {
            into.add(ReservedPort.of(address.toBind()));
        } catch (IOException | RuntimeException e) {
            refused.add(key.name() + "=" + value + " (" + reason(address, e) + ")");
        }
    }

    private String reason(HostPort address, Exception failure) {
        String message = String.valueOf(failure.getMessage());
        if (address.toBind().isUnresolved()) {
            return "no such host";
        }
        if (message.contains("already in use")) {
            inUse = true;
            return "in use by another process";
        }
        return message.contains("assign requested address") ? "not an address of this machine" : message;
    }

    private String remedy(NodeConfig config) {
        if (!inUse) {
            return "listen on addresses of this machine, and name others that lead there in advertised.listeners";
        }
        return config.quorum().voters().isEmpty()
                ? "port 0 picks a free one: " + freePorts(config)
                : "set addresses that are free, and tell the other nodes where they are in controller.quorum.voters";
    }

    /** The options that let another node of this configuration run on the same machine, beside a directory of its own. */
    static String freePorts(NodeConfig config) {
        NodeConfig.Listeners listeners = config.listeners();
        StringJoiner options = new StringJoiner(" ");
        if (config.node().isBroker()) {
            options.add("--set " + NodeKeys.LISTENERS.name() + "="
                    + listeners.clients().stream()
                            .map(one -> new Listener(one.name(), one.address().onAnyPort()).toString())
                            .collect(Collectors.joining(",")));
            addFree(options, NodeKeys.INTER_BROKER_LISTENER, listeners.interBroker());
        }
        addFree(options, NodeKeys.CONTROLLER_LISTENER, listeners.controller());
        addFree(options, NodeKeys.ADMIN_LISTENER, listeners.admin());
        return options.toString();
    }

    private static void addFree(StringJoiner options, ConfigKey<?> key, HostPort address) {
        if (address.port() != 0) {
            options.add("--set " + key.name() + "=" + address.onAnyPort());
        }
    }

    private static void closeAll(List<ReservedPort> ports) throws IOException {
        for (ReservedPort port : ports) {
            port.close();
        }
    }

    /** Gives up what no listener has taken over. */
    @Override
    public void close() throws IOException {
        closeAll(others);
        closeAll(clients);
    }
}
