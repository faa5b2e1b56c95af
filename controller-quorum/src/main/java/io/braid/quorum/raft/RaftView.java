package io.braid.quorum.raft;

import io.braid.quorum.message.QuorumInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** A read-only view of the Raft group, as the local member knows it. Thread-safe. */
final class RaftView {
    private final RaftServer server;
    private final Voter self;

    RaftView(RaftServer server, Voter self) {
        this.server = server;
        this.self = self;
    }

    /** Returns the voters of the latest configuration in node id order, or an empty list if they are unavailable. */
    private List<Voter> voters() {
        try {
            List<Voter> voters = new ArrayList<>();
            for (RaftPeer peer : division().getRaftConf().getCurrentPeers()) {
                voters.add(RaftSetup.voter(peer));
            }
            voters.sort(Comparator.comparingInt(Voter::nodeId).thenComparingInt(Voter::generation));
            return voters;
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns whether the log has never had an entry. */
    boolean blank() {
        try {
            RaftServer.Division division = division();
            return division.getRaftLog().getNextIndex() <= 0
                    && division.getStateMachine().getLatestSnapshot() == null;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the last committed entry, or empty if the log has purged it or is closed. */
    Optional<TermIndex> lastCommitted() {
        try {
            RaftLog log = division().getRaftLog();
            return Optional.ofNullable(log.getTermIndex(log.getLastCommittedIndex()));
        } catch (IOException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    /** Returns the leader's node id, or -1. */
    int leaderId() {
        try {
            return leaderId(division().getInfo());
        } catch (IOException e) {
            return -1;
        }
    }

    QuorumInfo info() {
        try {
            RaftServer.Division division = division();
            DivisionInfo info = division.getInfo();
            Map<String, Progress> progress = progress(division);
            List<QuorumInfo.VoterInfo> voters = new ArrayList<>();
            for (Voter voter : voters()) {
                Progress of = progress.getOrDefault(voter.peerId(), Progress.UNKNOWN);
                voters.add(new QuorumInfo.VoterInfo(
                        voter.nodeId(),
                        voter.generation(),
                        voter.host(),
                        voter.port(),
                        of.logEndIndex(),
                        of.silentMs()));
            }
            return new QuorumInfo(
                    leaderId(info),
                    (int) info.getCurrentTerm(),
                    division.getRaftLog().getLastCommittedIndex(),
                    voters,
                    List.of());
        } catch (IOException e) {
            return QuorumInfo.UNKNOWN;
        }
    }

    private record Progress(long logEndIndex, long silentMs) {
        static final Progress UNKNOWN = new Progress(-1, -1);
    }

    /** Returns each voter's progress. The leader knows their log ends; a follower knows only their commit indexes. */
    private Map<String, Progress> progress(RaftServer.Division division) {
        Map<String, Progress> progress = new HashMap<>();
        for (CommitInfoProto commit : division.getCommitInfos()) {
            progress.put(commit.getServer().getId().toStringUtf8(), new Progress(commit.getCommitIndex() + 1, -1));
        }
        DivisionInfo info = division.getInfo();
        if (info.isLeader()) {
            List<ServerRpcProto> followers =
                    info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
            long[] matched = info.getFollowerMatchIndices();
            // Both derive from the same list, and differ in length only while it changes.
            for (int i = 0; i < followers.size() && followers.size() == matched.length; i++) {
                ServerRpcProto follower = followers.get(i);
                progress.put(
                        follower.getId().getId().toStringUtf8(),
                        new Progress(matched[i] + 1, follower.getLastRpcElapsedTimeMs()));
            }
        }
        progress.put(self.peerId(), new Progress(division.getRaftLog().getNextIndex(), 0));
        return progress;
    }

    private static int leaderId(DivisionInfo info) {
        if (info.getLeaderId() == null) {
            return -1;
        }
        String id = info.getLeaderId().toString();
        int dash = id.indexOf('-');
        return Integer.parseInt(dash < 0 ? id : id.substring(0, dash));
    }

    private RaftServer.Division division() throws IOException {
        return server.getDivision(RaftSetup.GROUP);
    }
}
