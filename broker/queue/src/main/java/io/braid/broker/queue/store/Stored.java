package io.braid.broker.queue.store;

/** A mutable part of a queue that is stored as one row. Its key never changes. Owned by the shard thread. */
public abstract class Stored {
    boolean changed;
    boolean written;
    boolean removed;

    protected abstract Row.Table table();

    protected abstract long key();

    protected abstract long[] fields();

    public final Row toRow() {
        return new Row(table(), key(), fields());
    }

    /** Records that this part was created from a stored row. */
    public final void markWritten() {
        written = true;
    }
}
