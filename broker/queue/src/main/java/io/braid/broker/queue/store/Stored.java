package io.braid.broker.queue.store;

/** A mutable part of a queue that is stored as one row. Its key never changes. Owned by the shard thread. */
public abstract class Stored {
    boolean changed;
    boolean written;
    boolean removed;

    /** Returns a row with this part's table and key. */
    protected abstract Row row(long[] fields);

    protected abstract long[] fields();

    public final Row toRow() {
        return row(fields());
    }

    /** Records that this part was created from a stored row. */
    public final void markWritten() {
        written = true;
    }
}
