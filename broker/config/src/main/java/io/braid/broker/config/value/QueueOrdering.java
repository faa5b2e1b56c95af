package io.braid.broker.config.value;

/** The records that a share group delivers one at a time, in offset order. The ordinals are stored on disk. */
public enum QueueOrdering {
    /** No order, as in Apache Kafka. */
    NONE,
    /** The records of one source partition that have the same key. Records without a key have no order. */
    KEY,
    /** The records of one source partition. */
    PARTITION,
    /** {@link #PARTITION} for a view, and {@link #NONE} for any other topic. */
    AUTO;

    /** Returns the ordering that applies to a topic; never {@link #AUTO}. */
    public QueueOrdering resolve(boolean view) {
        if (this != AUTO) {
            return this;
        }
        return view ? PARTITION : NONE;
    }
}
