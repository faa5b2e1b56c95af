package io.braid.broker.mirror.fetch;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The part of a source's fetch response for one partition.
 *
 * @param fetchOffset the offset in the request
 * @param lastStableOffset -1 if the source did not report it
 * @param diverged whether the response has a diverging epoch
 * @param records writable batches, which must stay valid until their append completes
 */
public record Fetched(
        long fetchOffset,
        Errors error,
        long highWatermark,
        long lastStableOffset,
        long logStartOffset,
        boolean diverged,
        ByteBuffer records) {

    /** Returns a response without records that reports an error. */
    public static Fetched failed(long fetchOffset, Errors error) {
        return new Fetched(fetchOffset, error, -1, -1, -1, false, ByteBuffer.allocate(0));
    }
}
