package io.braid.broker.queue.read;

import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.image.TopicImage;
import io.braid.log.disk.LocalFile;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.read.ReadableRecords;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The {@link QueueLog} of an ordinary partition. */
final class PartitionLog extends QueueLog {
    private final boolean committed;
    /** Returns a replacement for a range of a file that saves reading it, or null. */
    private Shortcut shortcut = range -> null;

    private interface Shortcut {
        ByteBuffer find(FetchedRecords.FileRange range) throws IOException;
    }

    PartitionLog(TopicImage topic, int partition, PartitionSnapshot snapshot, boolean committed) {
        super(topic, partition, snapshot);
        this.committed = committed;
    }

    @Override
    public FetchedRecords select(Selection selection, int maxBytes, boolean mayDecompress, BatchWindows.Slot slot)
            throws IOException {
        try (DeliveryBatches batches = new DeliveryBatches(selection, maxBytes, mayDecompress, slot)) {
            BatchWindows.Window window = slot.get();
            shortcut = range -> window != null && replaces(window, range, selection)
                    ? window.records().duplicate()
                    : null;
            forEach(selection, batches::add);
            return batches.finish();
        }
    }

    private static boolean replaces(BatchWindows.Window window, FetchedRecords.FileRange range, Selection selection)
            throws IOException {
        ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE);
        return range.length() == BatchHeader.sizeInBytes(window.header(), 0)
                && LocalFile.read(range.source().channel(), header.duplicate(), range.position())
                && window.covers(header, 0, selection);
    }

    @Override
    long countFrom(long offset) {
        return Math.max(0, snapshot.highWatermark() - Math.max(offset, snapshot.logStartOffset()));
    }

    @Override
    long forEach(long fromOffset, long endOffset, int maxBytes, QueueBatch.Visitor visitor) throws IOException {
        long from = Math.max(fromOffset, snapshot.logStartOffset());
        if (from >= endOffset || snapshot.view().isEmpty()) {
            return endOffset;
        }
        ReadableRecords log = snapshot.view().get();
        if (from < log.logStartOffset()) {
            throw new SegmentDeletedException("the deletion of offset " + from + " is not committed yet");
        }
        FetchedRecords records = endOffset - from == 1
                ? FetchedRecords.EMPTY
                : log.read(from, maxBytes, true, endOffset, PooledByteBufAllocator.DEFAULT);
        if (records.sizeInBytes() == 0) { // the first batch may extend past the end
            records = log.read(from, 1, true, snapshot.highWatermark(), PooledByteBufAllocator.DEFAULT);
        }
        try {
            long next = endOffset;
            for (int i = 0; i < records.parts().size() && next >= 0; i++) {
                next = visit(records.parts().get(i), visitor);
            }
            return Math.min(next, endOffset);
        } finally {
            records.release();
        }
    }

    private long visit(FetchedRecords.Part part, QueueBatch.Visitor visitor) throws IOException {
        if (!(part instanceof FetchedRecords.FileRange range)) {
            return visit(((FetchedRecords.Bytes) part).buffer().nioBuffer(), visitor);
        }
        ByteBuffer known = shortcut.find(range);
        if (known != null) {
            return visit(known, visitor);
        }
        ByteBuf copy = PooledByteBufAllocator.DEFAULT.directBuffer(range.length());
        try {
            ByteBuffer bytes = copy.nioBuffer(0, range.length());
            if (!LocalFile.read(range.source().channel(), bytes.duplicate(), range.position())) {
                throw new EOFException("the segment file is shorter than its index says");
            }
            return visit(bytes, visitor);
        } finally {
            copy.release();
        }
    }

    /** Returns the offset after the batches, or -1 if the visitor stopped. */
    private long visit(ByteBuffer bytes, QueueBatch.Visitor visitor) throws IOException {
        long next = -1;
        for (int at = bytes.position(); at < bytes.limit(); at += BatchHeader.sizeInBytes(bytes, at)) {
            long base = BatchHeader.baseOffset(bytes, at);
            next = BatchHeader.lastOffset(bytes, at) + 1;
            boolean open = next > snapshot.endOffset(committed);
            boolean skipped = BatchHeader.isControl(bytes, at)
                    || ((committed || CommandId.isCommand(BatchHeader.producerId(bytes, at)))
                            && BatchHeader.isTransactional(bytes, at)
                            && snapshot.aborted().contains(BatchHeader.producerId(bytes, at), base));
            if (!skipped
                    && !visitor.visit(new QueueBatch(
                            bytes,
                            at,
                            base,
                            Math.max(base, snapshot.logStartOffset()),
                            topic.id(),
                            topic.name(),
                            partition,
                            open))) {
                return -1;
            }
        }
        return next;
    }
}
