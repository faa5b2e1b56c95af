package io.braid.broker.shard.append;

import io.braid.broker.shard.replica.ShardReplica;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The pending responses of a shard: requests that arrived in the current {@code ShardThread.poll}, and requests that
 * wait for an LSN to be committed or flushed. Each task completes
 * exactly once.
 *
 * <p>Owned by the shard thread, which also completes the tasks.
 */
final class Acknowledgements {
    private final ShardReplica replica;
    private final List<AppendTask> pending = new ArrayList<>();
    private final WaitingAcks forCommit = new WaitingAcks();
    private final WaitingAcks forDisk = new WaitingAcks();

    Acknowledgements(ShardReplica replica) {
        this.replica = replica;
    }

    /** Queues a task for appending. */
    void add(AppendTask task) {
        pending.add(task);
    }

    /** Returns the queued tasks in order. */
    List<AppendTask> pending() {
        return pending;
    }

    /** Completes or parks the queued tasks, after all their batches have been appended or have failed. */
    void onAppended() {
        int taken = 0;
        try {
            while (taken < pending.size()) {
                completeOrPark(pending.get(taken++));
            }
        } finally {
            // After an exception, the shard fails the remaining tasks, and must not complete the others again.
            if (taken < pending.size()) {
                pending.subList(0, taken).clear();
            } else {
                pending.clear();
            }
        }
    }

    private void completeOrPark(AppendTask task) {
        long lsn = task.ackLsn();
        if (!task.waitForCommit()) {
            replica.onAcknowledged(lsn);
        }
        if (task.waitForCommit() && lsn > replica.commitLsn()) {
            park(task, lsn, forCommit);
        } else if (!task.waitForCommit() && lsn > replica.ownLsn() && task.flushes()) {
            park(task, lsn, forDisk);
        } else {
            task.onDone().run();
        }
    }

    /** Passes NONE to {@code ack} once the entries below the LSN are committed, possibly immediately. */
    void whenCommitted(long lsn, long deadlineMs, Consumer<Errors> ack) {
        if (lsn <= replica.commitLsn()) {
            ack.accept(Errors.NONE);
        } else {
            forCommit.add(lsn, deadlineMs, false, ack);
        }
    }

    /** Returns whether a commit would only send responses, and not start further work such as an append. */
    boolean onlyResponsesWait() {
        return forCommit.hasOnlyResponses();
    }

    /** Completes the tasks whose LSNs are now committed or flushed. */
    void advance() {
        forCommit.reached(replica.commitLsn());
        forDisk.reached(replica.ownLsn());
    }

    /** Fails the tasks whose deadlines have passed. */
    void expire(long nowMs) {
        forCommit.expire(nowMs);
        forDisk.expire(nowMs);
    }

    /** Fails the tasks that wait for a commit. Their batches may still be committed later. */
    void giveUpOnCommits(Errors error) {
        forCommit.giveUp(error);
    }

    /** Fails all tasks. The next leader determines whether their appended batches are committed. */
    void fail(Errors error) {
        List<AppendTask> all = List.copyOf(pending);
        pending.clear();
        all.forEach(task -> task.reject(replica, error, null));
        forCommit.fail(error);
        forDisk.fail(error);
    }

    private void park(AppendTask task, long lsn, WaitingAcks until) {
        until.add(lsn, task.deadlineMs(), task.onDone() instanceof AppendTask.Response, error -> complete(task, error));
    }

    private void complete(AppendTask task, Errors error) {
        if (error != Errors.NONE) {
            task.fail(error, null);
        } else if (task.waitForCommit()) {
            assert task.ackLsn() <= replica.commitLsn() : "acks=all completes before its commit";
            task.appends().forEach(replica::complete);
        }
        task.onDone().run();
    }
}
