package io.braid.broker.group;

import io.braid.broker.group.record.CommittedOffset;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/** Bounds on the values of some offsets on disk, which make most reads unnecessary. Owned by the core's thread. */
public sealed class OffsetBounds permits OffsetPage, OverflowOffsets {
    /** The value of a lower bound that covers no offset. */
    public static final long NO_BOUND = Long.MAX_VALUE;

    private long minCommitMs = NO_BOUND;
    private long minExpireMs = NO_BOUND;
    private long maxCommitMs = Long.MIN_VALUE;
    private int maxMetadataLength;

    final void setBounds(OffsetBounds other) {
        minCommitMs = other.minCommitMs;
        minExpireMs = other.minExpireMs;
        maxCommitMs = other.maxCommitMs;
        maxMetadataLength = other.maxMetadataLength;
    }

    final void writeBounds(ByteWriter out) {
        out.writeSigned(minCommitMs);
        out.writeSigned(minExpireMs);
        out.writeSigned(maxCommitMs);
        out.writeVarint(maxMetadataLength);
    }

    static OffsetBounds readBounds(ByteReader in) {
        OffsetBounds bounds = new OffsetBounds();
        bounds.minCommitMs = in.readSigned();
        bounds.minExpireMs = in.readSigned();
        bounds.maxCommitMs = in.readSigned();
        bounds.maxMetadataLength = in.readVarint();
        return bounds;
    }

    /** Widens the bounds to cover an offset. */
    public void cover(CommittedOffset offset) {
        if (!offset.hasExpiryTime()) {
            minCommitMs = Math.min(minCommitMs, offset.commitMs());
        } else {
            minExpireMs = Math.min(minExpireMs, offset.expireMs());
        }
        maxCommitMs = Math.max(maxCommitMs, offset.commitMs());
        maxMetadataLength = Math.max(maxMetadataLength, offset.metadata().length());
    }

    /** Resets the lower bounds. The caller must then {@link #cover} every offset. */
    public void resetLowerBounds() {
        minCommitMs = NO_BOUND;
        minExpireMs = NO_BOUND;
    }

    /** Returns a lower bound on the commit times of the offsets without an explicit expiry time. */
    public long minCommitMs() {
        return minCommitMs;
    }

    /** Returns a lower bound on the explicit expiry times. */
    public long minExpireMs() {
        return minExpireMs;
    }

    /** Returns an upper bound on the commit times. */
    public long maxCommitMs() {
        return maxCommitMs;
    }

    /** Returns an upper bound on the length of the metadata. */
    int maxMetadataLength() {
        return maxMetadataLength;
    }
}
