package io.braid.broker.config.value;

import java.util.Objects;

/**
 * One controller of the metadata quorum. Immutable.
 *
 * @param id the node id, or {@link #UNKNOWN_ID} for a bootstrap server
 * @param controllerPort the port that brokers connect to
 * @param raftPort the port that other controllers connect to
 */
public record QuorumVoter(int id, String host, int controllerPort, int raftPort) {
    public static final int UNKNOWN_ID = -1;

    public QuorumVoter {
        Objects.requireNonNull(host);
    }

    /**
     * Parses {@code id@host:port} or {@code id@host:port:raft-port}. The Raft port defaults to the controller port plus
     * one.
     *
     * @throws InvalidValueException if the host or a port cannot be connected to
     * @throws IllegalArgumentException if the value is malformed
     */
    public static QuorumVoter parse(String text) {
        int at = text.indexOf('@');
        if (at <= 0) {
            throw new IllegalArgumentException("missing id@ in " + text);
        }
        int id = Integer.parseInt(text.substring(0, at));
        if (id < 0) {
            throw new IllegalArgumentException("the node id must not be negative");
        }
        String rest = text.substring(at + 1);
        int last = rest.lastIndexOf(':');
        boolean withRaftPort = last > 0 && rest.substring(0, last).matches(".*[^:\\]]:\\d+|\\[[^\\]]*\\]:\\d+");
        HostPort controller = HostPort.parse(withRaftPort ? rest.substring(0, last) : rest);
        int raftPort = withRaftPort ? HostPort.parse("x" + rest.substring(last)).port() : controller.port() + 1;
        if (controller.port() == 0 || raftPort == 0) {
            throw HostPort.outOfRange("0", 1);
        }
        if (raftPort > 65535) {
            throw new InvalidValueException("the default Raft port, " + controller.port()
                    + " + 1, is out of range; specify one, as in " + text + ":9094");
        }
        if (controller.isWildcard()) {
            throw new InvalidValueException(
                    "nodes cannot connect to the wildcard address " + controller + "; specify a host");
        }
        return new QuorumVoter(id, controller.host(), controller.port(), raftPort);
    }
}
