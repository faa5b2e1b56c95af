package io.braid.quorum.raft;

import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One follower's attempt to replace a failed leader. The survivors compare their logs, and only the best of a majority
 * becomes a candidate, so the vote is not split. Blocks; owned by one thread.
 */
final class Succession {
    private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

    /** The log end in a pre-vote request that only queries a voter. No voter grants it, which would restart its election timer. */
    static final TermIndex QUERY = TermIndex.valueOf(0, Long.MAX_VALUE);

    private static final long SURVEY_TIMEOUT_MS = 1000;

    static final Executor NEW_THREAD = task -> {
        Thread thread = new Thread(task, "braid-leader-loss");
        thread.setDaemon(true);
        thread.start();
    };

    private final RaftServer.Division division;
    private final RaftServer server;
    private final RaftPeerId leader;
    private final long term;
    private final Set<RaftPeerId> responsive = new HashSet<>();
    private final Set<RaftPeerId> confirming = new HashSet<>();
    private final Set<RaftPeerId> reconnected = ConcurrentHashMap.newKeySet();

    Succession(RaftServer.Division division, RaftPeerId leader, long term) {
        this.division = division;
        this.server = division.getRaftServer();
        this.leader = leader;
        this.term = term;
    }

    /** The state of a voter that has survived the leader. */
    record Survivor(String id, long term, TermIndex lastEntry) {}

    /** Returns the voter that should become a candidate, or empty if it could not win or an election has begun. */
    static Optional<String> successor(List<Survivor> survivors, int voters, long term) {
        if (2 * survivors.size() <= voters || survivors.stream().anyMatch(one -> one.term() > term)) {
            return Optional.empty();
        }
        return survivors.stream()
                .max(Comparator.comparing(Survivor::lastEntry).thenComparing(Survivor::id))
                .map(Survivor::id);
    }

    /** Loads gRPC's client in the background, which a follower has not used, and resolves the other voters for a later election. */
    static void warmUp(RaftServer server, RaftPeerId leader) {
        NEW_THREAD.execute(() -> {
            preVote(server, leader, QUERY);
            try {
                for (RaftPeer peer :
                        server.getDivision(RaftSetup.GROUP).getRaftConf().getCurrentPeers()) {
                    var unused = NodeRuntime.SYSTEM
                            .names()
                            .resolve(RaftSetup.voter(peer).host());
                }
            } catch (IOException e) {
                LOG.debug("the Raft member has closed", e);
            }
        });
    }

    /** Queries the other followers, and returns whether this one should become the candidate. */
    boolean isSuccessor() {
        List<RaftPeerId> voters = division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .toList();
        TermIndex own = lastEntry();
        if (own == null || !voters.contains(server.getId())) {
            return false;
        }
        String self = server.getId().toString();
        List<Survivor> survivors = new ArrayList<>();
        responsive.clear();
        survey(voters.stream().filter(id -> !id.equals(leader) && !id.equals(server.getId())), QUERY)
                .forEach((voter, response) -> {
                    responsive.add(voter);
                    survivors.add(new Survivor(
                            voter.toString(), response.getTerm(), TermIndex.valueOf(response.getLastEntry())));
                });
        survivors.add(new Survivor(self, division.getInfo().getCurrentTerm(), own));
        return successor(survivors, voters.size(), term).equals(Optional.of(self));
    }

    /**
     * Returns whether a majority has missed the leader for an election timeout. Call it after {@link #isSuccessor}. A voter
     * grants only one pre-vote per timeout, so the grants of earlier calls count too.
     */
    boolean isConfirmed() {
        survey(responsive.stream().filter(id -> !confirming.contains(id)), lastEntry())
                .forEach((voter, response) -> {
                    if (response.getServerReply().getSuccess()) {
                        confirming.add(voter);
                    }
                });
        return 2 * (confirming.size() + 1)
                > division.getRaftConf().getCurrentPeers().size();
    }

    void startElection() throws IOException {
        LOG.info("event=controller_leader_lost leader={} term={}", leader, term);
        server.startLeaderElection(PromptCandidate.takeOver(leader, server.getId(), lastEntry()));
    }

    private TermIndex lastEntry() {
        return division.getRaftLog().getLastEntryTermIndex();
    }

    private Map<RaftPeerId, RequestVoteReplyProto> survey(Stream<RaftPeerId> voters, TermIndex end) {
        Map<RaftPeerId, CompletableFuture<Optional<RequestVoteReplyProto>>> requests = new HashMap<>();
        voters.forEach(id -> requests.put(
                id,
                CompletableFuture.supplyAsync(
                                () -> preVote(server, id, end).or(() -> reconnectAndRetry(id, end)), NEW_THREAD)
                        .completeOnTimeout(Optional.empty(), SURVEY_TIMEOUT_MS, TimeUnit.MILLISECONDS)));
        Map<RaftPeerId, RequestVoteReplyProto> responses = new HashMap<>();
        requests.forEach((id, request) -> request.join().ifPresent(response -> responses.put(id, response)));
        return responses;
    }

    /** Skips the backoff that gRPC applies to a voter that was down earlier, but only once, because it drops votes in flight. */
    private Optional<RequestVoteReplyProto> reconnectAndRetry(RaftPeerId voter, TermIndex end) {
        if (!reconnected.add(voter)) {
            return Optional.empty();
        }
        SilentVoters.renew(server, voter);
        return preVote(server, voter, end);
    }

    /** Sends a pre-vote request, which changes no term. The response has the voter's last entry. */
    private static Optional<RequestVoteReplyProto> preVote(RaftServer server, RaftPeerId voter, TermIndex end) {
        try {
            return Optional.of(server.getServerRpc()
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                                    RaftGroupMemberId.valueOf(server.getId(), RaftSetup.GROUP), voter))
                            .setCandidateLastEntry(end.toProto())
                            .setPreVote(true)
                            .build()));
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }
}
