package io.braid.client.consumer;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;

/** Scans batch headers without decoding records. Stateless. */
final class BatchWalk {
    private BatchWalk() {}

    /**
     * The end of the complete batches in a buffer.
     *
     * @param bytes the total size of the complete batches; only a partial batch can follow them
     * @param nextOffset the offset after the last batch
     * @param leaderEpoch the epoch of the last batch, or -1
     */
    record End(int bytes, long nextOffset, int leaderEpoch) {}

    /**
     * Scans the batches from 0 to the buffer's limit.
     *
     * @return zero bytes and {@code fromOffset} if the first batch is incomplete or has an invalid length
     */
    static End end(ByteBuffer buffer, long fromOffset) {
        int at = 0;
        long next = fromOffset;
        int epoch = -1;
        while (buffer.limit() - at >= BatchHeader.SIZE) {
            int length = BatchHeader.batchLength(buffer, at);
            int least = BatchHeader.SIZE - BatchHeader.LENGTH_PREFIX_SIZE;
            if (length < least || length > buffer.limit() - at - BatchHeader.LENGTH_PREFIX_SIZE) {
                break;
            }
            next = Math.max(next, BatchHeader.lastOffset(buffer, at) + 1);
            epoch = BatchHeader.leaderEpoch(buffer, at);
            at += BatchHeader.LENGTH_PREFIX_SIZE + length;
        }
        return new End(at, next, epoch);
    }
}
