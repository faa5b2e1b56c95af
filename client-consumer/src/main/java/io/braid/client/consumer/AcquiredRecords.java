package io.braid.client.consumer;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * One partition's batches from a ShareFetch response. The first handler thread that needs a record decodes them, which
 * keeps decompression off the event loop. Thread-safe.
 */
final class AcquiredRecords {
    private final TopicPartition partition;
    private final long[] offsets;
    private final Map<Long, ConsumerRecord<byte[], byte[]>> decoded = new HashMap<>();
    private ByteBuffer batches; // null once decoded
    private UnreadableRecordException corruption;

    /**
     * @param received is copied
     * @param offsets the acquired offsets, ascending and at least one; the batches may contain others
     */
    AcquiredRecords(TopicPartition partition, ByteBuffer received, long[] offsets) {
        this.partition = partition;
        this.batches = ByteBuffer.wrap(Utils.toArray(received));
        this.offsets = offsets;
    }

    /**
     * Removes and returns a record, or returns empty if the offset is a gap.
     *
     * @throws UnreadableRecordException if the record may be in a corrupt batch; acknowledging a gap would discard it
     */
    synchronized Optional<ConsumerRecord<byte[], byte[]>> take(long offset) {
        if (batches != null) {
            decode();
            batches = null;
        }
        Optional<ConsumerRecord<byte[], byte[]>> record = Optional.ofNullable(decoded.remove(offset));
        if (record.isEmpty() && corruption != null) {
            throw new UnreadableRecordException(partition, offset, offset + 1, "cannot decode a record", corruption);
        }
        return record;
    }

    private void decode() {
        long last = offsets[offsets.length - 1];
        int complete = BatchWalk.end(batches, offsets[0]).bytes();
        if (complete < batches.limit() || complete == 0) {
            corruption = new UnreadableRecordException(partition, offsets[0], last + 1, "a batch is incomplete", null);
        }
        RecordReader reader = new RecordReader(partition, batches.limit(complete), offsets[0], true, null);
        boolean more = true;
        while (more && reader.offset() < last) {
            try {
                more = reader.next();
                if (more && Arrays.binarySearch(offsets, reader.offset()) >= 0) {
                    decoded.put(reader.offset(), reader.record(Deserializer.bytes(), Deserializer.bytes()));
                }
            } catch (UnreadableRecordException e) {
                corruption = e;
            }
        }
        reader.close();
    }
}
