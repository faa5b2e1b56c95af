package io.braid.image;

import java.util.Objects;

/**
 * A controller as recorded in the metadata: its addresses and its membership in the quorum.
 *
 * @param generation initially 0; a controller that lost its disk always rejoins with a higher generation
 * @param host the advertised host of both listeners
 * @param controllerPort the port of {@code controller.listener}
 * @param raftPort the port of {@code raft.listener}
 * @param joined whether it has ever started with this generation; if so, it must not return with an empty disk
 */
public record ControllerImage(
        int nodeId, int generation, String host, int controllerPort, int raftPort, boolean joined) {
    public ControllerImage {
        Objects.requireNonNull(host);
        if (nodeId < 0 || generation < 0) {
            throw new IllegalArgumentException("invalid controller id " + nodeId + " or generation " + generation);
        }
    }

    public ControllerImage asJoined() {
        return new ControllerImage(nodeId, generation, host, controllerPort, raftPort, true);
    }
}
