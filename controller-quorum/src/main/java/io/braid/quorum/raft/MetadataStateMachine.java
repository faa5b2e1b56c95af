package io.braid.quorum.raft;

import io.braid.controller.CommandResult;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.ProposalCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;

/** Adapts a {@link MetadataReplica} to Ratis, which applies entries on one thread and reports events on any. */
final class MetadataStateMachine extends BaseStateMachine {
    private final SnapshotStorage snapshots;
    private final MetadataReplica replica;
    private final Map<Long, Submission> submissions = new ConcurrentHashMap<>();
    /** Keeps the state and the applied index consistent for snapshots that another thread starts. */
    private final Object applying = new Object();

    private volatile boolean closing;
    private volatile boolean outside;

    MetadataStateMachine(int snapshotEntries, MetadataReplica replica) {
        this.snapshots = new SnapshotStorage(snapshotEntries, replica.topics());
        this.replica = replica;
    }

    /** Registers a write from this controller. Only registered writes are accepted into the log. */
    void announce(long callId, Submission submission) {
        submissions.put(callId, submission);
    }

    void forget(long callId) {
        submissions.remove(callId);
    }

    /** Marks the shutdown as intentional, so that the closing of the Raft member is not reported as a failure. */
    void onClosing() {
        closing = true;
    }

    /** Loads the latest snapshot. Also called when {@link MemberWatch} restarts the member in the same process. */
    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        outside = false;
        replica.clear();
        setLastAppliedTermIndex(TermIndex.INITIAL_VALUE);
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            snapshots.init(storage);
                            load();
                            snapshots.scheduleBurstCheck(this::snapshotAfterBurst);
                        },
                        IOException.class);
    }

    /**
     * Prepares for a snapshot installation. Ratis closes the member unless the state machine is paused for it. Waits
     * while an earlier snapshot is still loading, because Ratis would otherwise never load the later one.
     */
    @Override
    public void pause() {
        awaitLoaded();
        try {
            snapshots.beforeInstalling();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // the leader sends the snapshot again
        }
        enterPaused();
    }

    private void awaitLoaded() {
        while (getLifeCycleState() == LifeCycle.State.STARTING) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    private void enterPaused() {
        awaitLoaded();
        LifeCycle lifeCycle = getLifeCycle();
        if (lifeCycle.compareAndTransition(LifeCycle.State.RUNNING, LifeCycle.State.PAUSING)) {
            lifeCycle.transition(LifeCycle.State.PAUSED);
        }
    }

    /** Loads the installed snapshot. Called on the apply thread. */
    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(this::load, IOException.class);
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo snapshot = snapshots.loadLatestSnapshot();
        if (snapshot != null) {
            synchronized (applying) {
                MetadataState loaded = snapshots.load(snapshot, replica.state().image());
                setLastAppliedTermIndex(snapshot.getTermIndex());
                replica.install(loaded);
            }
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return snapshots;
    }

    /** Accepts only this controller's own writes, and none from clients of the Raft port. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        Submission submission = submissions.get(request.getCallId());
        TransactionContext context = TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setStateMachineContext(submission)
                .build();
        if (submission == null) {
            context.setException(new StateMachineException("commands are accepted only on the controller listener"));
        }
        return context;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto entry = context.getLogEntry();
        ByteString data = entry.getStateMachineLogEntry().getLogData();
        Submission submission = context.getStateMachineContext() instanceof Submission s ? s : null;
        CommandResult result;
        synchronized (applying) {
            short level = replica.state().image().metadataVersion();
            result = replica.apply(
                    entry.getIndex(),
                    () -> submission != null ? submission.proposal() : ProposalCodec.decode(data.toByteArray()));
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            boolean raised = level > 0 && replica.state().image().metadataVersion() > level;
            snapshots.onApplied(entry.getIndex(), data.size(), raised);
        }
        if (submission != null) {
            submission.done(result);
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /**
     * Starts a snapshot without blocking. Another thread writes it; once it is on disk, a later call reports it to
     * Ratis, which may then purge its log. Ratis closes the member if the reported index decreases.
     */
    @Override
    public long takeSnapshot() {
        synchronized (applying) {
            long completed = snapshots.takeCompleted();
            TermIndex at = getLastAppliedTermIndex();
            if (snapshots.due(replica.state().image()) && at != null && at.getIndex() >= 0) {
                snapshots.request(replica.state(), at);
            }
            return completed;
        }
    }

    private void snapshotAfterBurst() {
        synchronized (applying) {
            if ((snapshots.hasBurstEnded() && replica.isSettled()) || snapshots.awaitsSnapshotOfLevel()) {
                snapshots.request(replica.state(), getLastAppliedTermIndex());
            }
        }
    }

    @Override
    public void notifyLeaderReady() {
        replica.onLeading();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId newLeader) {
        if (!member.getPeerId().equals(newLeader)) {
            replica.onNotLeading();
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        replica.onNotLeading();
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        replica.onFatal("the metadata log cannot be written: " + cause.getMessage(), cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (allServer) {
            onClosed();
        } else {
            outside = true;
        }
    }

    /** Returns whether Ratis closed the member because it is not yet, or no longer, a voter. */
    boolean isOutside() {
        return outside;
    }

    /** Reports a fatal error unless the member was closed intentionally. Callable from any thread. */
    void onClosed() {
        if (!closing) {
            replica.onFatal(
                    "the metadata quorum member closed unexpectedly", new IllegalStateException("division closed"));
        }
    }

    @Override
    public void close() {
        if (closing) {
            synchronized (applying) {
                snapshots.requestLast(replica.state(), getLastAppliedTermIndex());
            }
        }
        snapshots.close();
        enterPaused(); // the paused state allows another initialization
    }
}
