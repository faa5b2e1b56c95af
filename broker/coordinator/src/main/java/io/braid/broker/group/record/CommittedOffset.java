package io.braid.broker.group.record;

/**
 * A committed offset. Immutable.
 *
 * @param leaderEpoch the epoch of the last consumed record, or -1 if the client omitted it
 * @param metadata the client's metadata, or ""
 * @param commitMs the commit time in epoch milliseconds; {@code CommitOrder} may raise it
 * @param expireMs the explicit expiry time (OffsetCommit v2-4), {@link #NO_EXPIRY}, or {@link #COPIED}
 */
public record CommittedOffset(long offset, int leaderEpoch, String metadata, long commitMs, long expireMs) {
    public static final long NO_EXPIRY = -1;

    /** Marks an offset that a mirror link has copied. It has no explicit expiry time, and any commit drops the mark. */
    public static final long COPIED = -2;

    public CommittedOffset {
        metadata = metadata.isEmpty() ? "" : metadata; // most offsets have no metadata, so share one empty string
    }

    public boolean isCopied() {
        return expireMs == COPIED;
    }

    public boolean hasExpiryTime() {
        return expireMs != NO_EXPIRY && !isCopied();
    }
}
