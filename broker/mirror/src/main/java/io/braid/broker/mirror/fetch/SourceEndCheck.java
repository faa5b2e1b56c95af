package io.braid.broker.mirror.fetch;

import io.braid.broker.link.CopyEnd;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * Decides from one fetch whether a source that ends at the same offset as a copy still has the copied records. It uses
 * the same evidence as {@link PartitionFetcher}, which may not have seen the source's latest log. Immutable.
 */
public final class SourceEndCheck {
    public enum Result {
        SAME,
        DIVERGED,
        /** The response lacks the batch to compare, because it is full or because compaction has removed the batch. */
        NO_BATCH
    }

    private final long endOffset;
    private final LastBatch last;
    private final boolean comparesBatch;

    /** @param sourceChecks whether to let the source check the last fetched epoch and the topic id, instead of comparing the batch */
    public SourceEndCheck(CopyEnd copy, boolean sourceChecks) {
        this.endOffset = copy.endOffset();
        this.last = new LastBatch(copy.sourceEpoch(), copy.lastCrc(), copy.lastTimestampMs());
        this.comparesBatch = !sourceChecks || last.epoch() < 0;
    }

    /** Returns whether the ends are equal, and the copy has a last batch to check. */
    public static boolean isNeeded(CopyEnd copy, long sourceEnd) {
        return copy.endOffset() == sourceEnd && copy.lastCrc() != 0;
    }

    public boolean comparesBatch() {
        return comparesBatch;
    }

    public long fetchOffset() {
        return comparesBatch ? endOffset - 1 : endOffset;
    }

    public int lastFetchedEpoch() {
        return comparesBatch ? -1 : last.epoch();
    }

    /** Judges the response. Throws its error unless the error is evidence. */
    public Result judge(SourcePartitionData fetched) {
        if (fetched.error() == Errors.OFFSET_OUT_OF_RANGE) {
            // The offset before the end is out of range if the source has deleted all its records.
            return comparesBatch ? Result.SAME : Result.DIVERGED;
        }
        fetched.error().maybeThrow();
        if (!comparesBatch) {
            return fetched.diverged() ? Result.DIVERGED : Result.SAME;
        }
        ByteBuffer records = fetched.records().slice();
        Optional<ByteBuffer> batches =
                LegacyBatches.startsWithOne(records) ? LegacyBatches.convert(records) : Optional.of(records);
        if (batches.isPresent() && batches.get().limit() < BatchHeader.SIZE) {
            return Result.NO_BATCH;
        }
        return batches.isEmpty() || last.contradictedBy(batches.get(), endOffset, true) ? Result.DIVERGED : Result.SAME;
    }
}
