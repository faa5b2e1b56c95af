package io.braid.broker.produce;

import org.apache.kafka.common.record.internal.CompressionType;

/**
 * What a topic asks of a batch. Immutable.
 *
 * @param maxBatchBytes largest batch, as stored (max.message.bytes)
 * @param logAppendTime the broker sets the timestamps
 * @param timestampBeforeMaxMs how far a timestamp may lie in the past; {@link Long#MAX_VALUE} for any
 * @param timestampAfterMaxMs how far a timestamp may lie in the future; {@link Long#MAX_VALUE} for any
 * @param keysRequired compacted topics take no record without a key
 * @param codec the codec that batches are stored with, or null for the producer's
 * @param maxRecordBytes largest decompressed record of a compressed batch (max.decompressed.message.bytes)
 */
public record BatchRules(
        int maxBatchBytes,
        boolean logAppendTime,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        boolean keysRequired,
        CompressionType codec,
        int maxRecordBytes) {

    /** The most that the records of a batch may decompress to. It protects consumers; the broker only streams them. */
    public static final long MAX_DECOMPRESSED_BYTES = 512L << 20;

    /** Creates rules without a limit on single records. */
    public BatchRules(
            int maxBatchBytes,
            boolean logAppendTime,
            long timestampBeforeMaxMs,
            long timestampAfterMaxMs,
            boolean keysRequired,
            CompressionType codec) {
        this(
                maxBatchBytes,
                logAppendTime,
                timestampBeforeMaxMs,
                timestampAfterMaxMs,
                keysRequired,
                codec,
                Integer.MAX_VALUE);
    }
}
