package io.braid.quorum;

import io.braid.controller.CommandResult;
import io.braid.controller.MetadataState;
import io.braid.controller.Proposal;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * One controller's copy of the metadata, and its listeners. Only the apply thread of its {@link RaftMember} changes the
 * state; any thread may read it, or report leadership and failures.
 */
public final class MetadataReplica {
    private final List<QuorumListener> listeners = new CopyOnWriteArrayList<>();
    private final AtomicBoolean failed = new AtomicBoolean();
    private final QuorumNode.FatalListener fatal;
    private volatile MetadataState state = MetadataState.EMPTY;
    private volatile boolean leads;

    public MetadataReplica(QuorumNode.FatalListener fatal) {
        this.fatal = fatal;
    }

    public MetadataState state() {
        return state;
    }

    public boolean leads() {
        return leads;
    }

    /** Applies a committed entry. A failure to decode or apply it stops the node, and is rethrown. */
    public CommandResult apply(long index, Supplier<Proposal> entry) {
        try {
            MetadataState before = state;
            MetadataState.Applied applied = before.apply(index, entry.get());
            state = applied.state();
            if (!applied.records().isEmpty()) {
                ClusterImage image = applied.state().image();
                listeners.forEach(listener -> listener.onApplied(before.image(), image, applied.records()));
            }
            return applied.result();
        } catch (RuntimeException | Error e) {
            onFatal("metadata entry " + index + " cannot be applied: " + e.getMessage(), e);
            throw e;
        }
    }

    /** Replaces the state with a snapshot. */
    public void install(MetadataState snapshot) {
        state = snapshot;
        listeners.forEach(listener -> listener.onReplaced(snapshot.image()));
    }

    /** Discards the state, before a member that restarts in the same process replays its log. */
    void clear() {
        state = MetadataState.EMPTY;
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

    void addListener(QuorumListener listener) {
        listeners.add(listener);
    }

    void removeListener(QuorumListener listener) {
        listeners.remove(listener);
    }
}
