package io.braid.log.retention;

/**
 * Signals that more space may be reclaimable, because data became dead or an obstacle to its removal is gone. Each
 * scanner remembers the last count that it saw. Owned by the shard thread.
 */
public final class ReclaimSignal {
    private long count;

    public void raise() {
        count++;
    }

    /** Returns a value that changes whenever the signal is raised. */
    public long count() {
        return count;
    }
}
