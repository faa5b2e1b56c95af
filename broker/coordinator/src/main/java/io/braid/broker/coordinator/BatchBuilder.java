package io.braid.broker.coordinator;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Collects records into batches of bounded size. Owned by the partition's thread. */
final class BatchBuilder<R> {
    /** A batch is closed when it reaches this size; a single record may be larger. */
    private static final int MAX_BATCH_BYTES = 256 << 10;

    private static final int INITIAL_BUFFER_BYTES = 1024;
    private static final int LOW_SPACE_BYTES = 256;

    private final RecordFormat<R> format;
    private final List<ByteBuffer> full = new ArrayList<>();
    private MemoryRecordsBuilder open;
    private long fullBytes;

    BatchBuilder(RecordFormat<R> format) {
        this.format = format;
    }

    boolean isEmpty() {
        return open == null && full.isEmpty();
    }

    long sizeInBytes() {
        return fullBytes + (open == null ? 0 : open.estimatedSizeInBytes());
    }

    void add(R record, long nowMs) {
        if (open == null) {
            open = MemoryRecords.builder(
                    ByteBuffer.allocate(INITIAL_BUFFER_BYTES),
                    RecordBatch.MAGIC_VALUE_V2,
                    Compression.NONE,
                    TimestampType.CREATE_TIME,
                    0);
        }
        RecordLayout<R> layout = format.layout();
        if (open.buffer().remaining() < LOW_SPACE_BYTES) {
            // Double the buffer. The builder would grow it by a tenth at a time, and so copy a full batch ten times.
            int size = open.buffer().position();
            open.bufferStream().ensureRemaining(Math.min(size, MAX_BATCH_BYTES + LOW_SPACE_BYTES - size));
        }
        open.append(nowMs, layout.key(record), layout.value(record));
        if (open.estimatedSizeInBytes() >= MAX_BATCH_BYTES) {
            close();
        }
    }

    /** Returns the batches in order and empties the builder. */
    List<ByteBuffer> drain() {
        close();
        List<ByteBuffer> taken = List.copyOf(full);
        full.clear();
        fullBytes = 0;
        return taken;
    }

    void clear() {
        open = null;
        full.clear();
        fullBytes = 0;
    }

    private void close() {
        if (open != null) {
            ByteBuffer batch = open.build().buffer();
            full.add(batch);
            fullBytes += batch.remaining();
            open = null;
        }
    }
}
