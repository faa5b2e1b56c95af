package io.braid.quorum;

import io.braid.controller.Admission;
import io.braid.controller.Command;
import io.braid.controller.CommandCodec;
import io.braid.controller.CommandResult;
import io.braid.controller.Limits;
import io.braid.controller.MetadataState;
import io.braid.controller.Proposal;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.quorum.message.QuorumInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * One voter of the metadata quorum. Thread-safe. Reads go directly to its state machine. Writes go through the Raft log
 * in process, and only while this controller is the leader.
 */
public final class QuorumNode implements AutoCloseable {
    private static final long HAND_OVER_MS = 1_000;
    /** A voter that has responded within this time is considered running. */
    private static final long RUNNING_MS = 2_000;

    private final QuorumConfig config;
    private final MetadataStateMachine stateMachine;
    private final RaftServer server;
    private final RaftView view;
    private final MetadataSpace space;
    private final MemberWatch watch;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> clustered = new CompletableFuture<>();
    private final ClientId raftClient = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final OwnCommands ownCommands = new OwnCommands(Uuid.randomUuid());

    private QuorumNode(QuorumConfig config, MetadataSpace space, FatalListener fatal) throws IOException {
        this.config = config;
        this.space = space;
        AtomicBoolean reported = new AtomicBoolean();
        this.stateMachine = new MetadataStateMachine(config.snapshotEntries(), (reason, cause) -> {
            if (reported.compareAndSet(false, true)) {
                fatal.onFatal(reason, cause);
            }
        });
        stateMachine.addListener(new QuorumListener() {
            @Override
            public void onLeading() {
                ready.complete(null);
            }

            @Override
            public void onApplied(ClusterImage before, ClusterImage after, List<MetadataRecord> records) {
                onReplaced(after);
            }

            @Override
            public void onReplaced(ClusterImage image) {
                if (!image.clusterId().isEmpty()) {
                    clustered.complete(null);
                }
            }
        });
        this.server = RaftSetup.newServer(config, stateMachine);
        this.view = new RaftView(server, config.self());
        this.watch =
                new MemberWatch(server, stateMachine::isOutside, config.directory(), space, stateMachine::onClosed);
    }

    /**
     * Starts the node, blocking while the log and the latest snapshot are read. It may become the leader later; see
     * {@link #ready}.
     *
     * @param fatal notified once, with the reason, if this controller fails and the process must exit
     * @throws IOException if the directory or the port is unusable, or the directory's contents are corrupt
     */
    public static QuorumNode start(QuorumConfig config, FatalListener fatal) throws IOException {
        MetadataSpace space = new MetadataSpace(config.directory()); // first, because the start may need the reserve
        MetadataFiles.check(config);
        QuorumNode node;
        try {
            node = new QuorumNode(config, space, fatal);
        } catch (CompletionException | IllegalStateException e) {
            throw MetadataFiles.explain(config, e);
        }
        try {
            node.server.start();
            MetadataFiles.checkEnd(config, node.server.getDivision(RaftSetup.GROUP));
            node.watch.start();
        } catch (CompletionException | IllegalStateException e) {
            node.abortStart();
            throw MetadataFiles.explain(config, e);
        } catch (IOException | RuntimeException e) {
            node.abortStart();
            throw e;
        }
        return node;
    }

    /** Returns a future that completes when this controller first leads and has applied all committed entries. */
    public CompletableFuture<Void> ready() {
        return ready;
    }

    /** Returns a future that completes when the local image contains a cluster, regardless of the leader. */
    public CompletableFuture<Void> clustered() {
        return clustered;
    }

    /**
     * Proposes a command. The future never fails. NOT_CONTROLLER means that this controller is not the leader or lost
     * leadership meanwhile, so the command may have been applied; resending it with the same id is safe.
     */
    public CompletableFuture<CommandResult> submit(Proposal proposal) {
        if (!stateMachine.leads()) {
            return CompletableFuture.completedFuture(notController());
        }
        Optional<CommandResult> rejection = Admission.rejection(proposal.command(), image())
                .or(() -> Admission.rejectionOfCredentials(proposal, stateMachine.state()))
                .or(() -> space.rejection(proposal.command()));
        if (rejection.isPresent()) {
            return CompletableFuture.completedFuture(rejection.get());
        }
        if (proposal.command().validateOnly()) {
            return CompletableFuture.completedFuture(stateMachine.state().preview(proposal.command()));
        }
        byte[] bytes = CommandCodec.encode(proposal);
        if (bytes.length > Limits.MAX_COMMAND_BYTES) {
            return CompletableFuture.completedFuture(CommandResult.failed(
                    Errors.INVALID_REQUEST,
                    "the command has " + bytes.length + " bytes, which exceeds the limit of "
                            + Limits.MAX_COMMAND_BYTES));
        }
        long callId = callIds.incrementAndGet();
        Submission submission = new Submission(proposal);
        stateMachine.announce(callId, submission);
        return send(callId, bytes).handle((reply, failure) -> {
            stateMachine.forget(callId);
            CommandResult result = submission.result();
            return failure == null && reply.isSuccess() && result != null ? result : notController();
        });
    }

    private CompletableFuture<RaftClientReply> send(long callId, byte[] bytes) {
        try {
            return server.submitClientRequestAsync(RaftClientRequest.newBuilder()
                    .setClientId(raftClient)
                    .setServerId(server.getId())
                    .setGroupId(RaftSetup.GROUP)
                    .setCallId(callId)
                    .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes)))
                    .setType(RaftClientRequest.writeRequestType())
                    .build());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Proposes a command that originates from this controller, with a new request id. */
    public CompletableFuture<CommandResult> submit(Command command) {
        return ownCommands.submit(command, this::submit);
    }

    MetadataState state() {
        return stateMachine.state();
    }

    public ClusterImage image() {
        return stateMachine.state().image();
    }

    /** Returns whether this controller is the leader and has applied all previously committed entries. */
    public boolean leads() {
        return stateMachine.leads();
    }

    /** Returns the quorum as this controller sees it, without brokers. */
    public QuorumInfo info() {
        return view.info();
    }

    /** Returns the leader's node id, or -1 if unknown. */
    int leaderId() {
        return view.leaderId();
    }

    /** Returns whether this member has never accepted an entry, because its new cluster has no leader yet. */
    public boolean blank() {
        return !config.voters().isEmpty() && view.blank();
    }

    /** Returns this controller's identity and Raft address. */
    public Voter self() {
        return config.self();
    }

    List<Voter> voters() {
        return view.voters();
    }

    /** Returns the minimum election timeout. A leader hears from its voters at least that often. */
    Duration electionTimeout() {
        return config.electionTimeoutMin();
    }

    /**
     * Changes the voters. Completes with true once any new voter has caught up, or with false if the change fails, for
     * example because this controller is not the leader.
     */
    CompletableFuture<Boolean> setVoters(List<Voter> voters) {
        try {
            return server.setConfigurationAsync(new SetConfigurationRequest(
                            raftClient,
                            server.getId(),
                            RaftSetup.GROUP,
                            callIds.incrementAndGet(),
                            SetConfigurationRequest.Arguments.newBuilder()
                                    .setServersInNewConf(
                                            voters.stream().map(Voter::toPeer).toList())
                                    .setMode(SetConfigurationRequest.Mode.SET_UNCONDITIONALLY)
                                    .build()))
                    .handle((reply, failure) -> failure == null && reply.isSuccess());
        } catch (IOException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    /** Returns whether this controller is so low on disk space that another should take over. */
    boolean isShortOfSpace() {
        return space.isShort();
    }

    /** Returns the best successor: the recently responsive voter with the longest log. */
    Optional<Voter> successor() {
        return info().voters().stream()
                .filter(v -> v.nodeId() != self().nodeId() && v.silentMs() >= 0 && v.silentMs() < RUNNING_MS)
                .max(Comparator.comparingLong(QuorumInfo.VoterInfo::logEndIndex))
                .map(v -> new Voter(v.nodeId(), v.generation(), v.host(), v.port()));
    }

    /** Transfers leadership to another voter. Completes with whether the transfer succeeded. */
    CompletableFuture<Boolean> handOver(Voter to) {
        try {
            return server.transferLeadershipAsync(new TransferLeadershipRequest(
                            raftClient,
                            server.getId(),
                            RaftSetup.GROUP,
                            callIds.incrementAndGet(),
                            to.toPeer().getId(),
                            HAND_OVER_MS))
                    .handle((reply, failure) -> failure == null && reply.isSuccess());
        } catch (IOException e) {
            return CompletableFuture.completedFuture(false);
        }
    }

    /** Adds a listener, and notifies it of the current image and of this controller's leadership, if any. */
    void addListener(QuorumListener listener) {
        stateMachine.addListener(listener);
        listener.onReplaced(image());
        if (leads()) {
            listener.onLeading();
        }
    }

    void removeListener(QuorumListener listener) {
        stateMachine.removeListener(listener);
    }

    /** Releases the resources of a failed start. */
    private void abortStart() throws IOException {
        stateMachine.onClosing();
        watch.close();
        CacheEviction.end(server);
        server.close();
    }

    /** Stops the node, after a snapshot if many entries were applied since the last one. Blocks. */
    @Override
    public void close() {
        stateMachine.onClosing();
        watch.close();
        LogWriterWakeup writerEnd = LogWriterWakeup.of(server);
        try {
            Optional<TermIndex> end = view.lastCommitted();
            CacheEviction.end(server);
            server.close();
            if (end.isPresent()) {
                MetadataFiles.writeEnd(config, end.get());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the metadata quorum did not stop cleanly", e);
        } finally {
            writerEnd.forget();
        }
    }

    private static CommandResult notController() {
        return CommandResult.failed(Errors.NOT_CONTROLLER, "this is not the active controller");
    }

    /** Notified when the node must stop. */
    public interface FatalListener {
        /** Called at most once, on any thread; must not block. */
        void onFatal(String reason, Throwable cause);
    }
}
