package io.braid.quorum;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's process has died, instead of after the election timeout.
 *
 * <p>The evidence is that the leader's stream of entries breaks and that its port no longer accepts connections. The
 * kernel accepts those even for a stalled process, so load cannot cause an election. The survivors then compare their logs,
 * and only the best of a majority becomes a candidate, so the vote is not split. In any doubt, the timeout applies.
 * Thread-safe.
 */
final class LeaderLoss implements RaftInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoss.class);

    /** The address of a killed container disappears, so nothing rejects the connection. */
    private static final int CONNECT_TIMEOUT_MS = 250;

    private static final int READ_TIMEOUT_MS = 100;
    private static final long SURVEY_TIMEOUT_MS = 1000;

    private static final Executor NEW_THREAD = task -> {
        Thread thread = new Thread(task, "braid-leader-loss");
        thread.setDaemon(true);
        thread.start();
    };

    private final AtomicBoolean checking = new AtomicBoolean();
    private final AtomicBoolean warm = new AtomicBoolean();
    private volatile RaftServer server;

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

    @Override
    public void serve(RaftServer opened) {
        server = opened;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private RaftPeerId leader;
            private long term;

            @Override
            public void onMessage(Q message) {
                super.onMessage(message);
                if (leader == null && message instanceof AppendEntriesRequestProto request) {
                    leader = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
                    term = request.getLeaderTerm();
                    if (warm.compareAndSet(false, true)) {
                        NEW_THREAD.execute(() -> query(leader)); // loads gRPC's client, which a follower has not used
                    }
                }
            }

            @Override
            public void onCancel() {
                if (leader != null && checking.compareAndSet(false, true)) {
                    NEW_THREAD.execute(() -> check(leader, term));
                }
                super.onCancel();
            }
        };
    }

    private void check(RaftPeerId leader, long term) {
        try {
            RaftServer.Division division = server.getDivision(RaftSetup.GROUP);
            RaftPeer peer = division.getRaftConf().getPeer(leader);
            if (peer == null
                    || !division.getInfo().isAlive()
                    || division.getInfo().getCurrentTerm() != term
                    || isListening(RaftSetup.voter(peer))) {
                return;
            }
            Collection<RaftPeer> voters = division.getRaftConf().getCurrentPeers();
            List<Survivor> survivors = survey(voters, leader);
            TermIndex own = division.getRaftLog().getLastEntryTermIndex();
            String self = server.getId().toString();
            if (own != null && division.getRaftConf().getPeer(server.getId()) != null) {
                survivors.add(new Survivor(self, division.getInfo().getCurrentTerm(), own));
            }
            if (successor(survivors, voters.size(), term).equals(Optional.of(self))) {
                LOG.info("event=controller_leader_lost leader={} term={}", leader, term);
                server.startLeaderElection(PromptCandidate.takeOver(leader, server.getId(), own));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot start an early election; waiting for the election timeout", e);
        } finally {
            checking.set(false);
        }
    }

    /** Returns whether a voter's port keeps a new connection open. A proxy in front of a dead process closes it. */
    static boolean isListening(Voter voter) {
        Socket socket = new Socket();
        try (socket) {
            socket.connect(new InetSocketAddress(voter.host(), voter.port()), CONNECT_TIMEOUT_MS);
            socket.setSoTimeout(READ_TIMEOUT_MS);
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException e) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private List<Survivor> survey(Collection<RaftPeer> voters, RaftPeerId leader) {
        List<CompletableFuture<Optional<Survivor>>> responses = voters.stream()
                .map(RaftPeer::getId)
                .filter(id -> !id.equals(leader) && !id.equals(server.getId()))
                .map(id -> CompletableFuture.supplyAsync(() -> query(id).or(() -> reconnectAndQuery(id)), NEW_THREAD)
                        .completeOnTimeout(Optional.empty(), SURVEY_TIMEOUT_MS, TimeUnit.MILLISECONDS))
                .toList();
        return responses.stream()
                .flatMap(response -> response.join().stream())
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Skips the backoff that gRPC applies to a voter that was down earlier. */
    private Optional<Survivor> reconnectAndQuery(RaftPeerId voter) {
        SilentVoters.renew(server, voter);
        return query(voter);
    }

    /** Sends a pre-vote request, which changes no term and is answered with the voter's last entry. */
    private Optional<Survivor> query(RaftPeerId voter) {
        try {
            RequestVoteReplyProto response = server.getServerRpc()
                    .requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                                    RaftGroupMemberId.valueOf(server.getId(), RaftSetup.GROUP), voter))
                            .setCandidateLastEntry(TermIndex.valueOf(Long.MAX_VALUE, Long.MAX_VALUE)
                                    .toProto()) // so that it prompts no election
                            .setPreVote(true)
                            .build());
            return Optional.of(
                    new Survivor(voter.toString(), response.getTerm(), TermIndex.valueOf(response.getLastEntry())));
        } catch (IOException | RuntimeException e) {
            return Optional.empty();
        }
    }
}
