package io.braid.simulation.scale;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.quorum.message.RecordBatch;
import java.util.List;

/**
 * An applied command and its effects. Immutable as long as callers do not modify {@code delta}.
 *
 * @param entryBytes the size of the Raft entry
 * @param applying the cost of applying the command
 * @param delta the records in the encoding that brokers receive
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
record Change(
        Command command,
        int entryBytes,
        Measured applying,
        ClusterImage before,
        ClusterImage after,
        List<MetadataRecord> records,
        byte[] delta) {

    /** Decodes and applies the delta, as a broker does. */
    ClusterImage applyTo(ClusterImage image) {
        RecordBatch batch = RecordBatch.decode(delta);
        return image.apply(batch.version(), batch.records());
    }
}
