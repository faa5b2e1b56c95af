package io.braid.broker.shard;

import io.braid.broker.shard.replica.ShardReplica;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The pending responses of a shard: requests that arrived in the current {@link ShardThread#poll}, and requests that
 * wait for an LSN to be committed or to be as durable as the {@code flush} setting requires. Each task completes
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
        if (task.waitForCommit() && lsn > replica.commitLsn()) {
            forCommit.add(lsn, task.deadlineMs(), new TaskAck(task));
        } else if (lsn > replica.ownLsn()) {
            forDisk.add(lsn, task.deadlineMs(), new TaskAck(task));
        } else {
            task.onDone().run();
        }
    }

    /** Notifies {@code ack} once the entries below the LSN are committed, possibly immediately. */
    void whenCommitted(long lsn, long deadlineMs, WaitingAcks.Ack ack) {
        if (lsn <= replica.commitLsn()) {
            ack.reached();
        } else {
            forCommit.add(lsn, deadlineMs, ack);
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

    /** Completes the batches of one request. */
    private final class TaskAck implements WaitingAcks.Ack {
        private final AppendTask task;

        TaskAck(AppendTask task) {
            this.task = task;
        }

        @Override
        public boolean isResponse() {
            return task.onDone() instanceof AppendTask.Response;
        }

        @Override
        public void reached() {
            if (task.waitForCommit()) {
                assert task.ackLsn() <= replica.commitLsn() : "acks=all completes before its commit";
                task.appends().forEach(replica::complete);
            }
            task.onDone().run();
        }

        @Override
        public void failed(Errors error) {
            task.fail(error, null);
            task.onDone().run();
        }
    }
}
