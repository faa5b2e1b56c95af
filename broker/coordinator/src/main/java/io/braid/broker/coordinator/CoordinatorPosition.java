package io.braid.broker.coordinator;

import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * The end of a committed batch in a coordinator's log. The checksum distinguishes the batch from any other that an
 * unclean election or a power failure may put at the same offset.
 */
public record CoordinatorPosition(long baseOffset, long nextOffset, int checksum) {
    static CoordinatorPosition of(RecordBatch batch) {
        return new CoordinatorPosition(batch.baseOffset(), batch.nextOffset(), (int) batch.checksum());
    }

    /** Returns whether the log's bounds include the offsets of the batch. */
    public boolean isWithin(ReplicaRecords log) {
        return baseOffset >= log.logStartOffset() && nextOffset <= log.logEndOffset();
    }
}
