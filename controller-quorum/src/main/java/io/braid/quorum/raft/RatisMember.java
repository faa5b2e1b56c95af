package io.braid.quorum.raft;

import io.braid.controller.CommandResult;
import io.braid.controller.state.Proposal;
import io.braid.quorum.message.QuorumInfo;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.function.CheckedSupplier;

/** The production Raft member: an Apache Ratis server, which receives this controller's requests in process. Thread-safe. */
final class RatisMember implements RaftMember {
    private static final long HAND_OVER_MS = 1_000;

    private final MetadataStateMachine stateMachine;
    private final RaftServer server;
    private final RaftView view;
    private final MemberWatch watch;
    private final ClientId raftClient = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();

    private RatisMember(QuorumConfig config, MetadataReplica replica, MetadataSpace space) throws IOException {
        this.stateMachine = new MetadataStateMachine(config.snapshotEntries(), replica);
        this.server = RaftSetup.newServer(config, stateMachine);
        this.view = new RaftView(server, config.self());
        this.watch =
                new MemberWatch(server, stateMachine::isOutside, config.directory(), space, stateMachine::onClosed);
    }

    static RaftMember start(QuorumConfig config, MetadataReplica replica, MetadataSpace space) throws IOException {
        MetadataFiles.check(config);
        RatisMember member;
        try {
            member = new RatisMember(config, replica, space);
        } catch (CompletionException | IllegalStateException e) {
            throw MetadataFiles.explain(config, e);
        }
        try {
            member.server.start();
            MetadataFiles.checkEnd(config, member.server.getDivision(RaftSetup.GROUP));
            member.watch.start();
            if (config.networked()) {
                member.watch.watchLeader(config.electionTimeoutMin());
            }
        } catch (CompletionException | IllegalStateException e) {
            member.abortStart();
            throw MetadataFiles.explain(config, e);
        } catch (IOException | RuntimeException e) {
            member.abortStart();
            throw e;
        }
        return member;
    }

    @Override
    public CompletableFuture<Optional<CommandResult>> append(Proposal proposal, byte[] encoded) {
        long callId = callIds.incrementAndGet();
        Submission submission = new Submission(proposal);
        stateMachine.announce(callId, submission);
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(raftClient)
                .setServerId(server.getId())
                .setGroupId(RaftSetup.GROUP)
                .setCallId(callId)
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(encoded)))
                .setType(RaftClientRequest.writeRequestType())
                .build();
        return succeeds(() -> server.submitClientRequestAsync(request)).thenApply(committed -> {
            stateMachine.forget(callId);
            return committed ? Optional.ofNullable(submission.result()) : Optional.empty();
        });
    }

    @Override
    public CompletableFuture<Boolean> setVoters(List<Voter> voters) {
        return succeeds(() -> server.setConfigurationAsync(new SetConfigurationRequest(
                raftClient,
                server.getId(),
                RaftSetup.GROUP,
                callIds.incrementAndGet(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setServersInNewConf(
                                voters.stream().map(RaftSetup::peer).toList())
                        .setMode(SetConfigurationRequest.Mode.SET_UNCONDITIONALLY)
                        .build())));
    }

    @Override
    public CompletableFuture<Boolean> handOver(Voter to) {
        return succeeds(() -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                raftClient,
                server.getId(),
                RaftSetup.GROUP,
                callIds.incrementAndGet(),
                RaftSetup.peer(to).getId(),
                HAND_OVER_MS)));
    }

    private static CompletableFuture<Boolean> succeeds(
            CheckedSupplier<CompletableFuture<RaftClientReply>, IOException> call) {
        try {
            return call.get().handle((reply, failure) -> failure == null && reply.isSuccess());
        } catch (IOException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    @Override
    public QuorumInfo info() {
        return view.info();
    }

    @Override
    public int leaderId() {
        return view.leaderId();
    }

    @Override
    public boolean blank() {
        return view.blank();
    }

    /** Releases the resources of a failed start. */
    private void abortStart() throws IOException {
        stateMachine.onClosing();
        watch.close();
        CacheEviction.end(server);
        server.close();
    }

    /** Stops the member, after a snapshot of all applied commands. Blocks. */
    @Override
    public void close() throws IOException {
        stateMachine.onClosing();
        watch.close();
        LogWriterWakeup writerEnd = LogWriterWakeup.of(server);
        try {
            Optional<TermIndex> end = view.lastCommitted();
            CacheEviction.end(server);
            server.close();
            if (end.isPresent()) {
                watch.recordEnd(end.get());
            }
        } finally {
            writerEnd.forget();
        }
    }
}
