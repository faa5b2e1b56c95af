package io.braid.log.index;

import io.braid.log.disk.IoSupplier;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.util.Optional;

/**
 * Iterates forward over a partition's batches in amortized constant time per step. Used by one thread; blocks when it
 * reads index files.
 */
public final class BatchCursor {
    private PartitionChain.PartsForward parts;
    private long fromOffset;
    private SegmentPart.BatchRun run;
    /** Opens the cursor that continues this one when it is exhausted, or null. */
    private IoSupplier<BatchCursor> rest;

    private CompactedSegments verifier = CompactedSegments.NONE;

    private int segment;
    private long position;
    private int sizeBytes;
    private long baseOffset;
    private long lastOffset;
    private int leaderEpoch;
    private long maxTimestamp;
    private long sealedMs;
    private long lsn;

    BatchCursor(PartitionChain.PartsForward parts, long fromOffset) {
        this.parts = parts;
        this.fromOffset = fromOffset;
    }

    /** Sets the cursor to continue with when this one is exhausted. */
    BatchCursor then(IoSupplier<BatchCursor> next) {
        rest = next;
        return this;
    }

    /** Makes this cursor verify after every step that the compacted segments are unchanged. */
    BatchCursor verifiedBy(CompactedSegments segments) {
        verifier = segments;
        return this;
    }

    /** Advances to the next batch. Returns false at the end and on every later call. */
    public boolean next() throws IOException {
        boolean found;
        try {
            found = step();
        } catch (IOException e) {
            verifier.verify();
            throw e;
        }
        verifier.verify();
        return found;
    }

    /** Advances to the partition's last batch in the current segment, which must be sealed. */
    public void skipToLastInSegment() throws IOException {
        run.skipToLast();
        run.next(this);
    }

    private boolean step() throws IOException {
        while (run == null || !run.next(this)) {
            Optional<SegmentPart> part = parts.next();
            if (part.isPresent()) {
                run = part.get().from(fromOffset);
            } else if (rest != null) {
                BatchCursor next = rest.get();
                rest = next.rest;
                run = null;
                parts = next.parts;
                fromOffset = next.fromOffset;
            } else {
                return false;
            }
        }
        return true;
    }

    void set(
            int segment,
            long position,
            int sizeBytes,
            long baseOffset,
            long lastOffset,
            int leaderEpoch,
            long maxTimestamp,
            long sealedMs,
            long lsn) {
        this.segment = segment;
        this.position = position;
        this.sizeBytes = sizeBytes;
        this.baseOffset = baseOffset;
        this.lastOffset = lastOffset;
        this.leaderEpoch = leaderEpoch;
        this.maxTimestamp = maxTimestamp;
        this.sealedMs = sealedMs;
        this.lsn = lsn;
    }

    /** Returns the current batch's location. The other accessors return its fields without allocating. */
    public BatchLocation batch() {
        return new BatchLocation(segment, position, sizeBytes, baseOffset, lastOffset, leaderEpoch, maxTimestamp);
    }

    public int segment() {
        return segment;
    }

    public long position() {
        return position;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    public long baseOffset() {
        return baseOffset;
    }

    /** Returns the batch's last offset, inclusive. */
    public long lastOffset() {
        return lastOffset;
    }

    public int leaderEpoch() {
        return leaderEpoch;
    }

    /** Returns the LSN of the batch's entry, or -1 if the index does not store it. */
    public long lsn() {
        return lsn;
    }

    /**
     * Returns the time that determines the batch's age: its largest timestamp. A batch without timestamps uses the time
     * at which its segment was sealed, which is {@code Long.MAX_VALUE} (never old) before sealing.
     */
    public long newestMs() {
        boolean timeless = maxTimestamp < 0 && sizeBytes > BatchHeader.SIZE;
        return timeless ? sealedMs : maxTimestamp;
    }
}
