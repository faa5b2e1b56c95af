package io.braid.quorum.raft;

import java.io.IOException;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election immediately if there is no leader and a candidate cannot win because its log is behind this
 * member's. This happens after a majority of controllers restarts: they request votes right away, the surviving
 * controller rejects them, and the cluster would otherwise wait for that controller's election timeout. Thread-safe.
 */
final class PromptCandidate implements RaftInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(PromptCandidate.class);

    private volatile RaftServer server;

    @Override
    public void serve(RaftServer opened) {
        server = opened;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                super.onMessage(message); // respond to the candidate first
                if (message instanceof RequestVoteRequestProto request
                        && !Succession.QUERY.equals(TermIndex.valueOf(request.getCandidateLastEntry()))) {
                    onVoteRequest(request);
                }
            }
        };
    }

    private void onVoteRequest(RequestVoteRequestProto request) {
        try {
            RaftServer.Division division = server.getDivision(RaftSetup.GROUP);
            DivisionInfo member = division.getInfo();
            TermIndex own = division.getRaftLog().getLastEntryTermIndex();
            if (member.isFollower()
                    && member.getLeaderId() == null
                    && own != null
                    && own.getTerm() == member.getCurrentTerm()
                    && own.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) > 0) {
                RaftPeerId candidate =
                        RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
                LOG.info("event=stands_for_election instead_of={} end={}", candidate, own);
                // The candidate was down, and gRPC waits a second or more before it reconnects to an unreachable peer.
                SilentVoters.renew(server, candidate);
                server.startLeaderElection(takeOver(server.getId(), server.getId(), own));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot start an early election; waiting for the election timeout", e);
        }
    }

    /** Builds the request that a leader with the same log would send to transfer leadership. */
    static StartLeaderElectionRequestProto takeOver(RaftPeerId leader, RaftPeerId self, TermIndex end) {
        return StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                        RaftGroupMemberId.valueOf(leader, RaftSetup.GROUP), self))
                .setLeaderLastEntry(
                        TermIndexProto.newBuilder().setTerm(end.getTerm()).setIndex(end.getIndex()))
                .build();
    }
}
