package io.braid.broker.start;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.HostPort;
import io.braid.broker.config.value.Listener;
import io.braid.log.disk.SystemError;
import io.braid.protocol.network.ReservedPort;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Reserves the addresses that a node will listen on. All are tried before anything else starts, so that one error lists
 * every unusable address. Client ports are only reserved, and accept no connections, until the node can respond. Owned
 * by the thread that starts and stops the node.
 */
public final class ListenerPorts implements AutoCloseable {
    private final NodeRuntime runtime;
    private final List<ReservedPort> clients = new ArrayList<>();
    private final List<ReservedPort> others = new ArrayList<>();
    private final List<String> unavailable = new ArrayList<>();
    private boolean inUse;

    private ListenerPorts(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /**
     * Reserves every configured address.
     *
     * @throws NodeStartException if an address is unavailable; the message lists each such address, its key and a
     *     fix
     */
    public static ListenerPorts reserve(NodeRuntime runtime, NodeConfig config) throws NodeStartException, IOException {
        ListenerPorts ports = new ListenerPorts(runtime);
        try {
            ports.reserveAll(config);
            if (!ports.unavailable.isEmpty()) {
                throw new NodeStartException(
                        "cannot listen on " + String.join(", ", ports.unavailable) + "; " + ports.remedy(config));
            }
        } catch (NodeStartException | RuntimeException e) {
            ports.close();
            throw e;
        }
        closeAll(ports.others); // released now, because their listeners bind next
        return ports;
    }

    /** Returns the reserved port of each entry of {@code listeners}, in order. */
    public List<ReservedPort> clients() {
        return clients;
    }

    private void reserveAll(NodeConfig config) {
        NodeConfig.Listeners listeners = config.listeners();
        if (config.node().isBroker()) {
            for (Listener listener : listeners.clients()) {
                reserveOne(NodeKeys.LISTENERS, listener, listener.address(), clients);
            }
            reserveOne(NodeKeys.INTER_BROKER_LISTENER, listeners.interBroker());
            config.get(ApplicationListenerKeys.LISTENER)
                    .ifPresent(address -> reserveOne(ApplicationListenerKeys.LISTENER, address));
            config.get(MqttKeys.LISTENER).ifPresent(address -> reserveOne(MqttKeys.LISTENER, address));
        }
        if (config.node().isController()) {
            reserveOne(NodeKeys.CONTROLLER_LISTENER, listeners.controller());
            if (!config.quorum().voters().isEmpty()) {
                reserveOne(NodeKeys.RAFT_LISTENER, listeners.raft());
            }
        }
        if (!config.hasOptionalAdminPort()) {
            reserveOne(NodeKeys.ADMIN_LISTENER, listeners.admin());
        }
    }

    private void reserveOne(ConfigKey<?> key, HostPort address) {
        reserveOne(key, address, address, others);
    }

    /** @param value the key's value, for the error message */
    private void reserveOne(ConfigKey<?> key, Object value, HostPort address, List<ReservedPort> into) {
        try {
            into.add(ReservedPort.of(runtime, address.toBind()));
        } catch (IOException | RuntimeException e) {
            unavailable.add(key.name() + "=" + value + " (" + reason(address, e) + ")");
        }
    }

    private String reason(HostPort address, Exception failure) {
        if (address.toBind().isUnresolved()) {
            return "no such host";
        }
        if (SystemError.ADDRESS_IN_USE.matches(failure)) {
            inUse = true;
            return "in use by another process";
        }
        return SystemError.ADDRESS_NOT_AVAILABLE.matches(failure)
                ? "not an address of this machine"
                : String.valueOf(failure.getMessage());
    }

    private String remedy(NodeConfig config) {
        if (!inUse) {
            return "bind to a local address and put the external address in advertised.listeners";
        }
        return config.quorum().voters().isEmpty()
                ? "use port 0 to pick a free port: " + freePorts(config)
                : "choose free addresses and update controller.quorum.voters on all nodes";
    }

    /** Returns the command-line options that select free ports for a second node on the same machine. */
    public static String freePorts(NodeConfig config) {
        NodeConfig.Listeners listeners = config.listeners();
        StringJoiner options = new StringJoiner(" ");
        if (config.node().isBroker()) {
            options.add("--set " + NodeKeys.LISTENERS.name() + "="
                    + listeners.clients().stream()
                            .map(one -> new Listener(one.name(), one.address().onAnyPort()).toString())
                            .collect(Collectors.joining(",")));
            addFree(options, NodeKeys.INTER_BROKER_LISTENER, listeners.interBroker());
            config.get(ApplicationListenerKeys.LISTENER)
                    .ifPresent(address -> addFree(options, ApplicationListenerKeys.LISTENER, address));
            config.get(MqttKeys.LISTENER).ifPresent(address -> addFree(options, MqttKeys.LISTENER, address));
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

    /** Releases the ports that no listener has taken over. */
    @Override
    public void close() throws IOException {
        closeAll(others);
        closeAll(clients);
    }
}
