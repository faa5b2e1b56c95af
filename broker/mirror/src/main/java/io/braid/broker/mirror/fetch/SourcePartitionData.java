package io.braid.broker.mirror.fetch;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * The part of a source's fetch response for one partition.
 *
 * @param fetchOffset the offset in the request
 * @param lastStableOffset -1 if the source did not report it
 * @param diverged whether the response has a diverging epoch
 * @param records writable batches, which must stay valid until their append completes
 * @param aborted the aborted transactions that a read_committed response lists
 */
public record SourcePartitionData(
        long fetchOffset,
        Errors error,
        long highWatermark,
        long lastStableOffset,
        long logStartOffset,
        boolean diverged,
        ByteBuffer records,
        List<AbortedTransaction> aborted) {

    /** Converts a part of a response without copying its records. */
    public static SourcePartitionData of(long fetchOffset, FetchResponseData.PartitionData data) {
        return new SourcePartitionData(
                fetchOffset,
                Errors.forCode(data.errorCode()),
                data.highWatermark(),
                data.lastStableOffset(),
                data.logStartOffset(),
                data.divergingEpoch().epoch() >= 0,
                data.records() instanceof MemoryRecords some ? some.buffer() : ByteBuffer.allocate(0),
                Objects.requireNonNullElse(data.abortedTransactions(), List.of()));
    }
}
