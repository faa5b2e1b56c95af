package io.braid.broker.http.record.scan;

import io.braid.broker.reader.Fetched;
import io.braid.protocol.fetch.AbortFilter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A scan's progress in a moved partition, which it must fetch by offset. Used by one thread at a time. */
final class PartitionLane extends ScanLane {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private long offset;
    private long endOffset = UNKNOWN;

    PartitionLane(long offset) {
        this.offset = offset;
    }

    long offset() {
        return offset;
    }

    /** Accepts the successful response to a fetch at an offset. The lane must be empty. */
    void onResponse(long from, Fetched fetched) {
        setObstacle(Optional.empty());
        offset = from;
        if (fetched.end() >= 0) {
            endOffset = Math.min(endOffset, fetched.end());
        }
        List<Batch> batches = new ArrayList<>();
        fetched.large()
                .ifPresent(large -> batches.add(new Batch(
                        fetched,
                        from,
                        large.lastOffset() + 1,
                        RecordBatch.NO_PARTITION_LEADER_EPOCH,
                        large.timestampMs())));
        AbortFilter aborted = new AbortFilter(fetched.aborted());
        ByteBuffer all = fetched.batches().slice();
        int at = 0;
        for (RecordBatch batch : MemoryRecords.readableRecords(all.slice()).batches()) {
            boolean visible = aborted.isVisible(all, at);
            if (batch.nextOffset() > from) {
                batches.add(Batch.of(fetched.partition(), all.slice(at, batch.sizeInBytes()), from, visible));
            }
            at += batch.sizeInBytes();
        }
        buffer(batches, at);
    }

    @Override
    void onRead(Batch batch, long next) {
        offset = next;
    }

    @Override
    boolean atEnd() {
        return isEmpty() && offset >= endOffset;
    }
}
