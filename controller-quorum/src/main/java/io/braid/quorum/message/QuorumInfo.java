package io.braid.quorum.message;

import java.util.List;

/**
 * The quorum as one controller sees it, for DescribeQuorum.
 *
 * @param leaderId the leader's node id, or -1 if unknown
 * @param leaderEpoch the Raft term
 * @param commitIndex the index of the last entry known to be committed
 * @param voters all voters; only the leader knows their log end indexes
 * @param observers the brokers that have sent a heartbeat
 */
public record QuorumInfo(
        int leaderId, int leaderEpoch, long commitIndex, List<VoterInfo> voters, List<ObserverInfo> observers) {
    public static final QuorumInfo UNKNOWN = new QuorumInfo(-1, 0, -1, List.of(), List.of());

    public QuorumInfo {
        voters = List.copyOf(voters);
        observers = List.copyOf(observers);
    }

    /**
     * A voter.
     *
     * @param logEndIndex the index after the last entry that the voter is known to have, or -1 if unknown
     * @param silentMs the time since its last response, or -1 if unknown
     */
    public record VoterInfo(int nodeId, int generation, String host, int port, long logEndIndex, long silentMs) {}

    /**
     * A broker, which follows the metadata but does not vote.
     *
     * @param logEndIndex the index after the latest image version that it reported
     * @param silentMs the time since its last heartbeat
     */
    public record ObserverInfo(int nodeId, long logEndIndex, long silentMs) {}

    /** Returns a copy with the given brokers as observers. */
    public QuorumInfo with(List<ObserverInfo> brokers) {
        return new QuorumInfo(leaderId, leaderEpoch, commitIndex, voters, brokers);
    }
}
