package io.braid.broker.produce;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * The result of validating a partition's records. Immutable.
 *
 * @param error NONE, or why the batch is rejected
 * @param message the error message for the client, or null
 * @param badRecords the records that caused the rejection, if it is due to individual records
 * @param batch the batch to append, either a slice of the request or a re-encoded copy; null after an error
 * @param logAppendTimeMs the timestamp that the broker set, or -1
 * @param keys null unless the rules required reading the keys
 * @param hasReserved whether a record has the rules' {@link ReservedHeader}
 */
record CheckedBatch(
        Errors error,
        String message,
        List<BadRecord> badRecords,
        ByteBuffer batch,
        long logAppendTimeMs,
        KeyScan keys,
        boolean hasReserved) {
    /**
     * An invalid record.
     *
     * @param index its position in the batch, from 0
     * @param message the error message for the client, or null if the batch's message is sufficient
     */
    record BadRecord(int index, String message) {}

    static CheckedBatch rejected(Errors error, String message) {
        return rejected(error, message, List.of());
    }

    static CheckedBatch rejected(Errors error, String message, List<BadRecord> badRecords) {
        return new CheckedBatch(error, message, badRecords, null, -1, null, false);
    }

    static CheckedBatch accepted(ByteBuffer batch, long logAppendTimeMs, RecordScan records) {
        return new CheckedBatch(
                Errors.NONE, null, List.of(), batch, logAppendTimeMs, records.keys(), records.hasReserved());
    }

    /** Accepts a batch that the broker has built. */
    static CheckedBatch accepted(ByteBuffer batch) {
        return new CheckedBatch(Errors.NONE, null, List.of(), batch, -1, null, false);
    }
}
