package io.braid.quorum.raft;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a new voter vote before a leader has confirmed its membership. Ratis rejects vote requests until then, so if the
 * leader dies at that moment, the others can never reach the new majority.
 *
 * <p>Voting is safe: a candidate requests votes only from its voters, and any server may vote regardless of its own
 * configuration, because its log decides (Raft dissertation, 4.1). So if a member is still waiting for its leader and
 * has not heard from it for an election timeout, a vote request ends the wait. Thread-safe.
 */
final class NewVoterUnblocker implements RaftInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(NewVoterUnblocker.class);

    private final long silenceNs;
    private volatile RaftServer server;
    private volatile long leaderNs = System.nanoTime();

    NewVoterUnblocker(long electionTimeoutMs) {
        this.silenceNs = TimeUnit.MILLISECONDS.toNanos(electionTimeoutMs);
    }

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
                if (message instanceof AppendEntriesRequestProto || message instanceof InstallSnapshotRequestProto) {
                    leaderNs = System.nanoTime();
                } else if (message instanceof RequestVoteRequestProto request) {
                    onCandidate(RaftPeerId.valueOf(request.getServerRequest().getRequestorId()));
                }
                super.onMessage(message);
            }
        };
    }

    private void onCandidate(RaftPeerId candidate) {
        try {
            DivisionInfo member = server.getDivision(RaftSetup.GROUP).getInfo();
            if (member.getLifeCycleState() == LifeCycle.State.STARTING && System.nanoTime() - leaderNs >= silenceNs) {
                LOG.info("event=first_vote candidate={}", candidate);
                server.appendEntries(endOfWait(candidate, member));
            }
        } catch (IOException | RuntimeException e) {
            LOG.info("cannot vote yet candidate={} reason={}", candidate, e.toString());
        }
    }

    /**
     * Builds an empty AppendEntries request in the candidate's name, for the next term if the current term had another
     * leader. Its only effect is to end the member's wait for a leader.
     */
    private AppendEntriesRequestProto endOfWait(RaftPeerId candidate, DivisionInfo member) {
        boolean led = member.getLeaderId() != null && !member.getLeaderId().equals(candidate);
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                        RaftGroupMemberId.valueOf(candidate, RaftSetup.GROUP), server.getId()))
                .setLeaderTerm(member.getCurrentTerm() + (led ? 1 : 0))
                .setInitializing(false)
                .build();
    }
}
