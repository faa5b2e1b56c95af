package io.braid.broker.mirror.fetch;

/** The way in which a connection fetches from a source broker. */
public enum FetchMode {
    /** Uses read_uncommitted. The source keeps a transaction's marker for as long as its records. */
    KAFKA,
    /** Uses read_uncommitted. A gap between batches may have held the commit marker of surviving records. */
    BRAID,
    /** Uses read_committed, which reports the outcome of every batch. See {@link CommittedBatches}. */
    BRAID_COMMITTED
}
