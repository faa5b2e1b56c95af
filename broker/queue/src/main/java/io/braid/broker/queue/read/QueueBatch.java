package io.braid.broker.queue.read;

import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/**
 * A stored batch in a queue's log. Valid only during a visit.
 *
 * @param offset the queue's offset for the batch's base offset; they differ in a view
 * @param firstOffset the queue's offset below which the batch's records are deleted
 * @param open whether the batch follows its partition's last stable offset
 */
record QueueBatch(
        ByteBuffer bytes,
        int at,
        long offset,
        long firstOffset,
        Uuid topicId,
        String topic,
        int partition,
        boolean open) {
    /** Receives batches in order. */
    @FunctionalInterface
    interface Visitor {
        /** Returns false to stop. */
        boolean visit(QueueBatch batch) throws IOException;
    }

    /** Returns this batch with another encoding of its records. */
    QueueBatch withBytes(ByteBuffer other) {
        return new QueueBatch(other, 0, offset, firstOffset, topicId, topic, partition, open);
    }

    long lastOffset() {
        return offset + BatchHeader.lastOffsetDelta(bytes, at);
    }

    int count() {
        return BatchHeader.count(bytes, at);
    }

    int sizeInBytes() {
        return BatchHeader.sizeInBytes(bytes, at);
    }

    /** Returns whether every offset has a record, which compaction can change. */
    boolean isDense() {
        return count() == lastOffset() - offset + 1;
    }
}
