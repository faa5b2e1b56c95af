package io.braid.quorum.raft;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.Limits;
import io.braid.controller.state.Admission;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.MinimumLevel;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.apache.kafka.common.protocol.Errors;

/**
 * One voter of the metadata quorum. Thread-safe. Reads go directly to its state machine. Writes go through the Raft log
 * in process, and only while this controller is the leader.
 */
public final class QuorumNode implements AutoCloseable {

    /** A voter that has responded within this time is considered running. */
    private static final long RUNNING_MS = 2_000;

    private final NodeRuntime runtime;
    private final QuorumConfig config;
    private final MetadataReplica replica;
    private final MetadataSpace space;
    private final RaftMember member;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> clustered = new CompletableFuture<>();
    private final OwnCommands ownCommands;

    private QuorumNode(
            NodeRuntime runtime, QuorumConfig config, RaftMember.Factory raft, TopicStore topics, FatalListener fatal)
            throws IOException {
        this.runtime = runtime;
        this.ownCommands = new OwnCommands(runtime.randomUuid());
        this.config = config;
        this.space = new MetadataSpace(config.directory()); // first, because the start may need the reserve
        this.replica = new MetadataReplica(topics, fatal);
        replica.addListener(new QuorumListener() {
            @Override
            public void onLeading() {
                ready.complete(null);
            }

            @Override
            public void onApplied(
                    ClusterImage before, ClusterImage after, List<MetadataRecord> records, RequestId cause) {
                onReplaced(after);
            }

            @Override
            public void onReplaced(ClusterImage image) {
                if (!image.clusterId().isEmpty()) {
                    clustered.complete(null);
                }
            }
        });
        this.member = raft.start(config, replica, space);
    }

    /**
     * Starts the node, blocking while the log and the latest snapshot are read. It may become the leader later; see
     * {@link #ready}.
     *
     * @param fatal notified once, with the reason, if this controller fails and the process must exit
     * @throws IOException if the directory or the port is unusable, or the directory's contents are corrupt
     */
    public static QuorumNode start(
            NodeRuntime runtime, QuorumConfig config, RaftMember.Factory raft, TopicStore topics, FatalListener fatal)
            throws IOException {
        return new QuorumNode(runtime, config, raft, topics, fatal);
    }

    public Path directory() {
        return config.directory();
    }

    public NodeRuntime runtime() {
        return runtime;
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
        if (!replica.leads()) {
            return CompletableFuture.completedFuture(notController());
        }
        Optional<CommandResult> rejection = MinimumLevel.rejection(proposal.command(), image())
                .or(() -> Admission.rejection(proposal.command(), image()))
                .or(() -> Admission.rejectionOfCredentials(proposal, replica.state()))
                .or(() -> space.rejection(proposal.command()))
                .or(() -> replica.flushFailure()
                        .filter(reason -> proposal.command() instanceof Command.CreateTopics)
                        .map(reason -> CommandResult.failed(
                                Errors.KAFKA_STORAGE_ERROR, "the controller cannot store more topics: " + reason)));
        if (rejection.isPresent()) {
            return CompletableFuture.completedFuture(rejection.get());
        }
        if (proposal.command().validateOnly()) {
            return CompletableFuture.completedFuture(replica.state().preview(proposal.command()));
        }
        byte[] bytes = ProposalCodec.encode(proposal);
        if (bytes.length > Limits.MAX_COMMAND_BYTES) {
            return CompletableFuture.completedFuture(CommandResult.failed(
                    Errors.INVALID_REQUEST,
                    "the command has " + bytes.length + " bytes, which exceeds the limit of "
                            + Limits.MAX_COMMAND_BYTES));
        }
        return member.append(proposal, bytes).thenApply(result -> result.orElseGet(QuorumNode::notController));
    }

    /** Proposes a command that originates from this controller, with a new request id. */
    public CompletableFuture<CommandResult> submit(Command command) {
        return ownCommands.submit(command, this::submit);
    }

    public MetadataState state() {
        return replica.state();
    }

    public ClusterImage image() {
        return replica.state().image();
    }

    /** Returns whether this controller is the leader and has applied all previously committed entries. */
    public boolean leads() {
        return replica.leads();
    }

    /** Returns the quorum as this controller sees it, without brokers. */
    public QuorumInfo info() {
        return member.info();
    }

    /** Returns the leader's node id, or -1 if unknown. */
    public int leaderId() {
        return member.leaderId();
    }

    /** Returns whether this member has never accepted an entry, because its new cluster has no leader yet. */
    public boolean blank() {
        return !config.voters().isEmpty() && member.blank();
    }

    /** Returns this controller's identity and Raft address. */
    public Voter self() {
        return config.self();
    }

    public List<Voter> voters() {
        return info().voters().stream().map(Voter::of).toList();
    }

    /** Returns the minimum election timeout. A leader hears from its voters at least that often. */
    public Duration electionTimeout() {
        return config.electionTimeoutMin();
    }

    /** See {@link RaftMember#setVoters}. */
    public CompletableFuture<Boolean> setVoters(List<Voter> voters) {
        return member.setVoters(voters);
    }

    /** Returns whether this controller is so low on disk space that another should take over. */
    public boolean isShortOfSpace() {
        return space.isShort();
    }

    /** Returns the best successor: the recently responsive voter with the longest log. */
    public Optional<Voter> successor() {
        return successor(nodeId -> true);
    }

    public Optional<Voter> successor(IntPredicate eligible) {
        return info().voters().stream()
                .filter(v -> eligible.test(v.nodeId()))
                .filter(v -> v.nodeId() != self().nodeId() && v.silentMs() >= 0 && v.silentMs() < RUNNING_MS)
                .max(Comparator.comparingLong(QuorumInfo.VoterInfo::logEndIndex))
                .map(Voter::of);
    }

    /** Transfers leadership to another voter. Completes with whether the transfer succeeded. */
    public CompletableFuture<Boolean> handOver(Voter to) {
        return member.handOver(to);
    }

    /** Adds a listener, and notifies it of the current image and of this controller's leadership, if any. */
    public void addListener(QuorumListener listener) {
        replica.addListener(listener);
        listener.onReplaced(image());
        if (leads()) {
            listener.onLeading();
        }
    }

    public void removeListener(QuorumListener listener) {
        replica.removeListener(listener);
    }

    /** Stops the node, after a snapshot if many entries were applied since the last one. Blocks. */
    @Override
    public void close() {
        replica.close();
        try {
            member.close();
        } catch (IOException e) {
            throw new UncheckedIOException("the metadata quorum did not stop cleanly", e);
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
