package io.braid.broker.produce;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * What the check of a partition's records came to. Immutable.
 *
 * @param error           NONE, or why the batch is refused
 * @param message         a sentence for the client, or null
 * @param badRecords      the records that the batch is refused for, as far as it is for single ones
 * @param batch           the batch to append, null after an error; a view of the request or a re-encoded copy
 * @param logAppendTimeMs the time that was set in it, or -1
 */
record CheckedBatch(Errors error, String message, List<BadRecord> badRecords, ByteBuffer batch, long logAppendTimeMs) {
    /**
     * A record that may not enter the log.
     *
     * @param index   its place in the batch, from 0
     * @param message a sentence for the client, or null when that of the batch says it all
     */
    record BadRecord(int index, String message) {}

    static CheckedBatch refused(Errors error, String message) {
        return refused(error, message, List.of());
    }

    static CheckedBatch refused(Errors error, String message, List<BadRecord> badRecords) {
        return new CheckedBatch(error, message, badRecords, null, -1);
    }

    static CheckedBatch accepted(ByteBuffer batch, long logAppendTimeMs) {
        return new CheckedBatch(Errors.NONE, null, List.of(), batch, logAppendTimeMs);
    }
}
