package io.braid.quorum.raft;

import io.braid.image.ControllerImage;
import io.braid.quorum.message.QuorumInfo;
import java.util.Objects;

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

    public static Voter of(ControllerImage controller) {
        return new Voter(controller.nodeId(), controller.generation(), controller.host(), controller.raftPort());
    }

    public static Voter of(QuorumInfo.VoterInfo voter) {
        return new Voter(voter.nodeId(), voter.generation(), voter.host(), voter.port());
    }

    /** Returns the member's id in the Raft group. */
    public String peerId() {
        return generation == 0 ? Integer.toString(nodeId) : nodeId + "-" + generation;
    }

    /** Compares identities and ignores addresses, which may change. */
    public boolean sameMember(Voter other) {
        return nodeId == other.nodeId && generation == other.generation;
    }
}
