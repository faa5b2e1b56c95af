package io.braid.broker.produce;

import org.apache.kafka.common.record.internal.CompressionType;

/**
 * A topic's rules for produced batches. Immutable, except for {@code schemas}.
 *
 * @param maxBatchBytes the maximum size of a stored batch (max.message.bytes)
 * @param logAppendTime whether the broker sets the timestamps
 * @param timestampBeforeMaxMs how far a timestamp may be in the past; {@link Long#MAX_VALUE} for no limit
 * @param timestampAfterMaxMs how far a timestamp may be in the future; {@link Long#MAX_VALUE} for no limit
 * @param keysRequired whether every record needs a key, as in compacted topics
 * @param codec the codec of stored batches, or null to keep the producer's
 * @param maxRecordBytes the maximum decompressed size of a record in a compressed batch
 *     (max.decompressed.message.bytes)
 * @param maxDelayMs the longest delay that a header may request, or {@link #UNCHECKED}
 * @param reserved null if any writer may set any header
 * @param schemas null, except in the copy for one request to a topic with schema validation
 * @param keys null, except in the copy for one batch whose keys must be read
 */
public record BatchRules(
        int maxBatchBytes,
        boolean logAppendTime,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        boolean keysRequired,
        CompressionType codec,
        int maxRecordBytes,
        long maxDelayMs,
        ReservedHeader reserved,
        SchemaCheck schemas,
        KeyScan.Rules keys) {

    /** The maximum decompressed size of a batch. This protects consumers; the broker only streams the records. */
    public static final long MAX_DECOMPRESSED_BYTES = 512L << 20;

    static final long UNCHECKED = -1;

    /** Returns the rules for copies of stored records, which keep their headers. */
    BatchRules withAnyHeaders() {
        return with(UNCHECKED, null, schemas, keys);
    }

    BatchRules with(SchemaCheck check) {
        return with(maxDelayMs, reserved, check, keys);
    }

    BatchRules with(KeyScan.Rules keyRules) {
        return with(maxDelayMs, reserved, schemas, keyRules);
    }

    private BatchRules with(long delayMs, ReservedHeader header, SchemaCheck check, KeyScan.Rules keyRules) {
        return new BatchRules(
                maxBatchBytes,
                logAppendTime,
                timestampBeforeMaxMs,
                timestampAfterMaxMs,
                keysRequired,
                codec,
                maxRecordBytes,
                delayMs,
                header,
                check,
                keyRules);
    }

    boolean validatesPayloads() {
        return schemas != null && schemas.readsPayloads();
    }
}
