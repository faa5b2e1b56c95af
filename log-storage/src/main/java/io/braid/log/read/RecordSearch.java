package io.braid.log.read;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/** Searches the records of a batch, decompressing them but skipping keys and values. Stateless. */
final class RecordSearch {
    private RecordSearch() {}

    /**
     * Returns the batch's first record with a timestamp of at least {@code timestampMs} and an offset in {@code [from,
     * end)}.
     */
    static Optional<OffsetAndTimestamp> firstAtOrAfter(ByteBuffer batch, long timestampMs, long from, long end)
            throws IOException {
        try (RecordInput record = RecordInput.ofStored(batch, batch.position(), BufferSupplier.NO_CACHING)) {
            while (record.next()) {
                if (record.offset() >= from && record.offset() < end && record.timestamp() >= timestampMs) {
                    return Optional.of(new OffsetAndTimestamp(
                            record.offset(), record.timestamp(), BatchHeader.leaderEpoch(batch, batch.position())));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the first record with the highest timestamp among the batch's offsets in {@code [from, end)}. */
    static Optional<OffsetAndTimestamp> withMaxTimestamp(ByteBuffer batch, long from, long end) throws IOException {
        OffsetAndTimestamp best = null;
        try (RecordInput record = RecordInput.ofStored(batch, batch.position(), BufferSupplier.NO_CACHING)) {
            while (record.next()) {
                if (record.offset() >= from
                        && record.offset() < end
                        && (best == null || record.timestamp() > best.timestampMs())) {
                    best = new OffsetAndTimestamp(
                            record.offset(), record.timestamp(), BatchHeader.leaderEpoch(batch, batch.position()));
                }
            }
        }
        return Optional.ofNullable(best);
    }

    static boolean isFrom(ByteBuffer header, long producerId, short epoch) {
        return BatchHeader.producerId(header, 0) == producerId && BatchHeader.producerEpoch(header, 0) == epoch;
    }
}
