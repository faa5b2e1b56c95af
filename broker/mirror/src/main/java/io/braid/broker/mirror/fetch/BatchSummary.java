package io.braid.broker.mirror.fetch;

import io.braid.broker.shard.replica.CopiedBatches;
import io.braid.log.table.CopyState;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;

/**
 * The facts that the fetcher needs from the headers of some validated batches.
 *
 * @param compacted whether an offset between the fetch offset and the end of the batches has no record
 * @param gap whether such an offset belongs to no batch, so that it may have held a marker
 */
record BatchSummary(long records, boolean compacted, boolean gap, long firstTimestampMs, LastBatch last) {

    /** Summarizes at least one batch. */
    static BatchSummary of(CopiedBatches batches, long fetchOffset) {
        ByteBuffer bytes = batches.bytes();
        long records = 0;
        long offsets = 0;
        int last = 0;
        for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeInBytes(bytes, at)) {
            records += CopyState.survivingRecords(bytes, at);
            offsets += BatchHeader.lastOffsetDelta(bytes, at) + 1L;
            last = at;
        }
        long first = Math.min(fetchOffset, BatchHeader.baseOffset(bytes, 0));
        return new BatchSummary(
                records,
                records < batches.endOffset() - first,
                offsets < batches.endOffset() - first,
                BatchHeader.maxTimestamp(bytes, 0),
                LastBatch.at(bytes, last));
    }
}
