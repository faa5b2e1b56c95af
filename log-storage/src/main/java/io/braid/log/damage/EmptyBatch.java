package io.braid.log.damage;

import io.braid.log.index.BatchLocation;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * Builds the batch that takes the place of a corrupt one. It has the same size and offsets, but no records. Its payload is an
 * empty gzip stream with a long comment, because clients reject any other padding. Pure.
 */
final class EmptyBatch {
    private static final byte[] GZIP_WITH_COMMENT = {0x1f, (byte) 0x8b, 8, 0x10, 0, 0, 0, 0, 0, 0};

    /** The end of the comment, an empty deflate block, the CRC and the size. */
    private static final byte[] GZIP_END = {0, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0};

    private EmptyBatch() {}

    /** Returns whether clients can read the result. Otherwise, the batch is too small for a gzip stream. */
    static boolean isReadable(BatchLocation at) {
        return at.sizeBytes() >= BatchHeader.SIZE + GZIP_WITH_COMMENT.length + GZIP_END.length;
    }

    static ByteBuffer of(BatchLocation at) {
        int size = at.sizeBytes();
        ByteBuffer batch = ByteBuffer.allocate(size);
        long timestampMs = at.maxTimestamp();
        BatchHeader.write(
                batch, 0, size, at.baseOffset(), at.leaderEpoch(), at.lastOffset(), timestampMs, timestampMs, 0);
        if (isReadable(at)) {
            Arrays.fill(batch.array(), BatchHeader.SIZE, size, (byte) ' ');
            batch.put(BatchHeader.SIZE, GZIP_WITH_COMMENT).put(size - GZIP_END.length, GZIP_END);
            BatchHeader.setCompression(batch, 0, CompressionType.GZIP.id, size);
        }
        return batch;
    }
}
