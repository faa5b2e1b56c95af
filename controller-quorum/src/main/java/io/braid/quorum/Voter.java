package io.braid.quorum;

import io.braid.image.ControllerImage;
import java.util.Objects;
import org.apache.ratis.protocol.RaftPeer;

/**
 * A member of the quorum.
 *
 * @param generation initially 0; a node that lost its disk always rejoins with a higher generation, so that Raft
 *     treats it as a new member
 * @param host the host of its {@code raft.listener}, as the other controllers reach it
 * @param port the port of that listener
 */
public record Voter(int nodeId, int generation, String host, int port) {
    public Voter {
        Objects.requireNonNull(host);
    }

    static Voter of(ControllerImage controller) {
        return new Voter(controller.nodeId(), controller.generation(), controller.host(), controller.raftPort());
    }

    /** The inverse of {@link #toPeer}. */
    static Voter of(RaftPeer peer) {
        String id = peer.getId().toString();
        String address = peer.getAddress();
        int dash = id.indexOf('-');
        int colon = address.lastIndexOf(':');
        return new Voter(
                Integer.parseInt(dash < 0 ? id : id.substring(0, dash)),
                dash < 0 ? 0 : Integer.parseInt(id.substring(dash + 1)),
                address.substring(0, colon),
                Integer.parseInt(address.substring(colon + 1)));
    }

    RaftPeer toPeer() {
        return RaftPeer.newBuilder()
                .setId(peerId())
                .setAddress(host + ":" + port)
                .build();
    }

    /** Returns the member's id in the Raft group. */
    String peerId() {
        return generation == 0 ? Integer.toString(nodeId) : nodeId + "-" + generation;
    }

    boolean sameMember(Voter other) {
        return nodeId == other.nodeId && generation == other.generation;
    }
}
