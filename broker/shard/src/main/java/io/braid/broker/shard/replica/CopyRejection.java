package io.braid.broker.shard.replica;

/** The reason why a leader appended nothing of a {@link PartitionCopy}. */
public enum CopyRejection {
    /** The partition does not end at the expected offset. The caller continues from the reported position. */
    WRONG_OFFSET,
    /** The latest metadata no longer lets a link copy the topic. */
    NOT_MIRRORED,
    /** The partition has batches that are not copies, so no copy can ever follow. */
    HAS_OWN_BATCHES,
    /** An earlier append has recorded a fault. */
    FAULTED,
    /** The source has emptied the marker of a transaction that is open in the copy, so its outcome is unknown. */
    MARKER_REMOVED,
    /** Copies have used their share of the broker's limit on open transactions. The caller retries later. */
    TOO_MANY_TRANSACTIONS
}
