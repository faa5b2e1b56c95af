package io.braid.client.consumer.group;

import java.util.Optional;

/** One commit call, which completes once every partition has a result. Owned by its {@link CommitQueue}. */
final class Commit {
    final long deadlineNs;
    private int left;
    private Optional<RuntimeException> failure = Optional.empty();
    private boolean done;

    Commit(int partitions, long deadlineNs) {
        this.left = partitions;
        this.deadlineNs = deadlineNs;
    }

    boolean done() {
        return done;
    }

    /** Returns the first failure of a completed commit, if any. */
    Optional<RuntimeException> failure() {
        return failure;
    }

    /** Records the result for one partition. Returns true if this completed the commit. */
    boolean settle(Optional<RuntimeException> outcome) {
        left--;
        if (failure.isEmpty()) {
            failure = outcome;
        }
        return left == 0 && finish();
    }

    /** Fails the commit. Returns false if it had already completed. */
    boolean expire(RuntimeException reason) {
        failure = done ? failure : Optional.of(reason);
        return finish();
    }

    /** Completes the commit. Returns false if it had already completed. */
    boolean finish() {
        boolean now = !done;
        done = true;
        return now;
    }
}
