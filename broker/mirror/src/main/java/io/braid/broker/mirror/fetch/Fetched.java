package io.braid.broker.mirror.fetch;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.protocol.Errors;

/**
 * The part of a source's fetch response for one partition.
 *
 * @param fetchOffset the offset in the request
 * @param lastStableOffset -1 if the source did not report it
 * @param diverged whether the response has a diverging epoch
 * @param records writable batches, which must stay valid until their append completes
 * @param aborted the aborted transactions that a read_committed response lists
 */
public record Fetched(
        long fetchOffset,
        Errors error,
        long highWatermark,
        long lastStableOffset,
        long logStartOffset,
        boolean diverged,
        ByteBuffer records,
        List<AbortedTransaction> aborted) {

    /** Describes a response that lists no aborted transactions. */
    public Fetched(
            long fetchOffset,
            Errors error,
            long highWatermark,
            long lastStableOffset,
            long logStartOffset,
            boolean diverged,
            ByteBuffer records) {
        this(fetchOffset, error, highWatermark, lastStableOffset, logStartOffset, diverged, records, List.of());
    }

    /** Returns a response without records that reports an error. */
    public static Fetched failed(long fetchOffset, Errors error) {
        return new Fetched(fetchOffset, error, -1, -1, -1, false, ByteBuffer.allocate(0));
    }
}
