package io.braid.log.table;

import java.io.IOException;
import org.apache.kafka.common.Uuid;

/**
 * The state of one partition in a {@link TableSnapshot}.
 *
 * @param sizeBytes the size of the live batches
 * @param newestSegment the ordinal of the segment that holds the newest batch, or -1
 * @param newestActiveRow that batch's row in the segment's index; valid only while the index is in memory
 * @param firstOpenOffset the first offset of the oldest open transaction, or {@code nextOffset} if there is none
 */
public record PartitionState(
        long idMsb,
        long idLsb,
        int partition,
        long logStartOffset,
        long nextOffset,
        long sizeBytes,
        int newestSegment,
        int newestActiveRow,
        long firstOpenOffset,
        AbortedRanges aborted,
        CopyState copy,
        StreamState stream) {

    @FunctionalInterface
    public interface Visitor {
        /** Returns false to stop. */
        boolean visit(PartitionState state) throws IOException;
    }

    public Uuid topicId() {
        return new Uuid(idMsb, idLsb);
    }
}
