package io.braid.broker.shard;

import io.braid.broker.shard.replica.KeyCheck;
import io.braid.broker.shard.replica.PartitionAppend;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Takes one batch with a {@link KeyCheck} through its shard. It watches the key, waits until any earlier record of the key is
 * committed, looks up the last one on another thread, and submits the batch. If the key was written meanwhile, it starts
 * again. Other appends continue throughout. Owned by the shard thread.
 */
public final class KeyedAppend extends ShardComponent implements AppendTask.Response {
    /** Finds the last committed record of the batch's key. */
    @FunctionalInterface
    public interface Lookup {
        /** Takes the snapshots on the shard thread, and reports once, from another thread. */
        void start(Shards.Snapshots shard, Consumer<KeyCheck.Found> result);
    }

    private final AppendTask task;
    private final PartitionAppend append;
    private final Lookup lookup;

    private KeyedAppend(ShardHost host, AppendTask task, Lookup lookup) {
        super(host);
        this.task = task;
        this.append = task.appends().get(0);
        this.lookup = lookup;
    }

    /** Returns the stage of these appends. It has no queue, because each append waits for a commit or for its lookup. */
    static AppendStage stage(ShardHost host) {
        return (task, nowMs) -> {
            if (task.keyLookup().isPresent()) {
                new KeyedAppend(host, task, task.keyLookup().get()).start();
            }
            return task.keyLookup().isPresent();
        };
    }

    private void start() {
        if (host.leaderEpoch() < 0) {
            reject(Errors.NOT_LEADER_OR_FOLLOWER, null);
            return;
        }
        if (replica.watchKey(append, cachedRow(append.topicId(), append.partition()))) {
            lookUp(Errors.NONE);
        } else {
            host.appends().whenCommitted(replica.nextLsn(), task.deadlineMs(), this::lookUp);
        }
    }

    private void lookUp(Errors waitError) {
        if (waitError != Errors.NONE) {
            reject(waitError, null);
        } else {
            lookup.start(host.reads(), found -> host.submit(nowMs -> submit(found, nowMs)));
        }
    }

    private void submit(KeyCheck.Found found, long nowMs) {
        if (host.leaderEpoch() < 0) {
            reject(Errors.NOT_LEADER_OR_FOLLOWER, null);
        } else if (append.awaitsKey() && nowMs >= task.deadlineMs()) {
            reject(Errors.REQUEST_TIMED_OUT, "the key was written during every check of its version; retry");
        } else {
            append.keyCheck().onFound(found);
            host.appends().add(new AppendTask(task.appends(), true, task.deadlineMs(), this), nowMs);
        }
    }

    /** Called when the submitted batch has a result, or needs another lookup. */
    @Override
    public void run() {
        if (append.awaitsKey()) {
            start();
        } else {
            finish();
        }
    }

    private void reject(Errors error, String message) {
        replica.reject(append, error, message);
        finish();
    }

    private void finish() {
        append.keyCheck().release();
        task.onDone().run();
    }
}
