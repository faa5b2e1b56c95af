package io.braid.broker.queue.read;

import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.view.ViewBatches;
import io.braid.broker.view.ViewedLog;
import io.braid.image.ViewImage;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import org.apache.kafka.common.Uuid;

/** The {@link QueueLog} of a view's partition. */
final class ViewLog extends QueueLog {
    private final ViewImage view;
    private final ViewedLog log;

    ViewLog(ViewImage view, int partition, PartitionSnapshot snapshot) {
        super(view.topic(), partition, snapshot);
        this.view = view;
        log = (ViewedLog) snapshot.view().orElseThrow();
    }

    @Override
    public FetchedRecords select(Selection selection, int maxBytes, boolean mayDecompress, BatchWindows.Slot slot)
            throws IOException {
        return log.batches()
                .select(
                        selection,
                        Math.min(selection.endOffset(), snapshot.highWatermark()),
                        maxBytes,
                        PooledByteBufAllocator.DEFAULT);
    }

    @Override
    long expiryStamp(long fromOffset) throws IOException {
        return log.expiryStamp(fromOffset);
    }

    @Override
    long countFrom(long offset) throws IOException {
        return log.count(offset, snapshot.highWatermark());
    }

    @Override
    long forEach(long fromOffset, long endOffset, int maxBytes, QueueBatch.Visitor visitor) throws IOException {
        ViewBatches batches = log.batches();
        return batches.forEach(fromOffset, endOffset, maxBytes, (batch, name, logStartOffset, open) -> {
            long deleted = Math.max(0, logStartOffset - BatchHeader.baseOffset(batch.bytes(), batch.at()));
            return deleted > BatchHeader.lastOffsetDelta(batch.bytes(), batch.at())
                    || visitor.visit(new QueueBatch(
                            batch.bytes(),
                            batch.at(),
                            batch.offset(),
                            batch.offset() + deleted,
                            new Uuid(batch.topicIdMsb(), batch.topicIdLsb()),
                            name,
                            batches.partitionOf(batch),
                            open));
        });
    }

    long count(long fromOffset, long endOffset) throws IOException {
        return log.count(fromOffset, endOffset);
    }

    @Override
    boolean covers(String topicName) {
        return view.covers(topicName);
    }

    @Override
    long tenantOf(QueueBatch batch, LaneHash hash) {
        return hash.ofTenant(view.prefix(), batch.topic());
    }
}
