package io.braid.quorum.raft;

import io.braid.controller.CommandResult;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.Proposal;
import io.braid.image.ClusterImage;
import io.braid.image.TopicRewrite;
import io.braid.quorum.store.TopicRewriter;
import io.braid.quorum.store.TopicStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * One controller's copy of the metadata, and its listeners. Only the apply thread of its {@link RaftMember} changes the
 * state, except that the topic store's thread substitutes an equal one after a merge. Any thread may read the state, or
 * report leadership and failures.
 */
public final class MetadataReplica {
    private final List<QuorumListener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean failed = new AtomicBoolean();
    private final QuorumNode.FatalListener fatal;
    private final Lock changes = new ReentrantLock();
    private final TopicStore topics;
    private final TopicRewriter rewriter;
    private volatile MetadataState state = MetadataState.EMPTY;
    private volatile boolean leads;

    public MetadataReplica(TopicStore topics, QuorumNode.FatalListener fatal) {
        this.fatal = fatal;
        this.topics = topics;
        this.rewriter = new TopicRewriter(topics, () -> change(() -> advance(state)));
    }

    public TopicStore topics() {
        return topics;
    }

    public MetadataState state() {
        return state;
    }

    public boolean leads() {
        return leads;
    }

    /** Applies a committed entry. A failure to decode or apply it stops the node, and is rethrown. */
    public CommandResult apply(long index, Supplier<Proposal> entry) {
        changes.lock();
        try {
            MetadataState before = state;
            Proposal proposal = entry.get();
            MetadataState.Applied applied = before.apply(index, proposal);
            advance(applied.state());
            if (!applied.records().isEmpty()) {
                ClusterImage image = state.image();
                listeners.forEach(
                        listener -> listener.onApplied(before.image(), image, applied.records(), proposal.id()));
            }
            return applied.result();
        } catch (RuntimeException | Error e) {
            onFatal("metadata entry " + index + " cannot be applied: " + e.getMessage(), e);
            throw e;
        } finally {
            changes.unlock();
        }
    }

    private void advance(MetadataState next) {
        state = next.withImage(rewriter.rewrite(next.image()));
    }

    private void change(Runnable action) {
        changes.lock();
        try {
            action.run();
        } finally {
            changes.unlock();
        }
    }

    private void replace(MetadataState next) {
        change(() -> {
            rewriter.reset(next.image());
            advance(next);
        });
    }

    /** Returns the reason why new topics cannot be written to files, if there is one. */
    public Optional<String> flushFailure() {
        return rewriter.flushFailure();
    }

    /** Returns whether the state has no topic files that need a merge, and the replica has not failed. */
    boolean isSettled() {
        return !failed.get() && TopicRewrite.merge(state.image()).isEmpty();
    }

    /** Stops writing topic files. */
    public void close() {
        change(rewriter::close);
    }

    /** Replaces the state with a snapshot. */
    public void install(MetadataState snapshot) {
        replace(snapshot);
        listeners.forEach(listener -> listener.onReplaced(state.image()));
    }

    /** Discards the state, before a member that restarts in the same process replays its log. */
    void clear() {
        replace(MetadataState.EMPTY);
    }

    /** Reports that the member is the leader and has applied all previously committed entries. */
    public void onLeading() {
        leads = true;
        listeners.forEach(QuorumListener::onLeading);
    }

    public void onNotLeading() {
        leads = false;
        listeners.forEach(QuorumListener::onNotLeading);
    }

    /** Stops the node. Only the first reason is reported. */
    public void onFatal(String reason, Throwable cause) {
        if (failed.compareAndSet(false, true)) {
            fatal.onFatal(reason, cause);
        }
    }

    public void addListener(QuorumListener listener) {
        listeners.add(listener);
    }

    void removeListener(QuorumListener listener) {
        listeners.remove(listener);
    }
}
