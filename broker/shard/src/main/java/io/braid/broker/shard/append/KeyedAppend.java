package io.braid.broker.shard.append;

import io.braid.broker.shard.component.ShardComponent;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.KeyCheck;
import io.braid.broker.shard.replica.PartitionAppend;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * Takes one batch with {@link KeyCheck}s through its shard. It watches the keys, waits until their earlier records are
 * committed, looks up the last one of each, and submits the batch. If a key was written meanwhile, it starts again. All of this
 * usually happens in one step, because only a lookup that needs the disk moves to another thread. Other appends continue
 * throughout. Owned by the shard thread.
 */
public final class KeyedAppend extends ShardComponent<AppendHost> implements AppendTask.Response {
    /** Finds the last committed record of a key. */
    @FunctionalInterface
    public interface Lookup {
        /** Returns the result if it needs no wait. Otherwise reports it once to {@code later}, from any thread. */
        Optional<KeyCheck.Found> start(ShardSnapshots shard, Consumer<KeyCheck.Found> later);
    }

    private final AppendTask task;
    private final PartitionAppend append;
    private final Function<byte[], Lookup> lookups;
    private boolean repeated;

    private KeyedAppend(AppendHost host, AppendTask task, Function<byte[], Lookup> lookups) {
        super(host);
        this.task = task;
        this.append = task.appends().get(0);
        this.lookups = lookups;
    }

    /** Returns the stage of these appends. It has no queue, because each append waits for a commit or for its lookup. */
    static AppendStage stage(AppendHost host) {
        return (task, nowMs) -> {
            if (task.keyLookup().isPresent()) {
                new KeyedAppend(host, task, task.keyLookup().get()).start(nowMs);
            }
            return task.keyLookup().isPresent();
        };
    }

    /** Must not run while the shard completes appends, because it may queue one. */
    private void start(long nowMs) {
        if (host.leaderEpoch() < 0) {
            reject(Errors.NOT_LEADER_OR_FOLLOWER, null);
        } else if (replica.watchKeys(append, cachedRow(append.topicId(), append.partition()))) {
            continueAt(0, nowMs);
        } else {
            host.appends().whenCommitted(replica.nextLsn(), task.deadlineMs(), this::onCommitted);
        }
    }

    private void onCommitted(Errors waitError) {
        if (waitError != Errors.NONE) {
            reject(waitError, null);
        } else if (lookUpFrom(0)) {
            host.submit(this::submit);
        }
    }

    private void continueAt(int first, long nowMs) {
        if (host.leaderEpoch() < 0 || lookUpFrom(first)) {
            submit(nowMs);
        }
    }

    /** Returns false if a lookup has moved to another thread, after which the others follow. */
    private boolean lookUpFrom(int first) {
        List<KeyCheck> checks = append.conditions().keys();
        for (int i = first; i < checks.size(); i++) {
            KeyCheck check = checks.get(i);
            int next = i + 1;
            Optional<KeyCheck.Found> found = lookups.apply(check.key())
                    .start(
                            host.reads(),
                            later -> host.submit(nowMs -> {
                                check.onFound(later);
                                continueAt(next, nowMs);
                            }));
            if (found.isEmpty()) {
                return false;
            }
            check.onFound(found.get());
        }
        return true;
    }

    private void submit(long nowMs) {
        if (host.leaderEpoch() < 0) {
            reject(Errors.NOT_LEADER_OR_FOLLOWER, null);
        } else if (repeated && nowMs >= task.deadlineMs()) {
            reject(Errors.REQUEST_TIMED_OUT, "the key was written during every check of its version; retry");
        } else {
            host.appends()
                    .add(
                            new AppendTask(
                                    task.appends(), true, task.deadlineMs(), task.writer(), Optional.empty(), this),
                            nowMs);
        }
    }

    /** Called when the submitted batch has a result, or needs another lookup. */
    @Override
    public void run() {
        if (append.awaitsKey()) {
            repeated = true;
            host.submit(this::start);
        } else {
            finish();
        }
    }

    private void reject(Errors error, String message) {
        replica.reject(append, error, message);
        finish();
    }

    private void finish() {
        append.conditions().keys().forEach(KeyCheck::release);
        task.onDone().run();
    }
}
