package io.braid.broker.share;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;

/** Encodes the status of a queue for peer and operator messages, which name the group only once. Stateless. */
public final class QueueStatusCodec {
    private static final int QUEUE_BYTES = 160;
    private static final int KEY_BYTES = 140;

    private QueueStatusCodec() {}

    /** Returns the estimated heap usage of a decoded status. */
    public static long heapBytes(QueueStatus queue) {
        return QUEUE_BYTES
                + 2L * queue.problem().length()
                + queue.stuck().stream()
                        .mapToLong(key -> KEY_BYTES
                                + key.topic().length()
                                + 2L * key.key().length())
                        .sum();
    }

    public static void write(ByteWriter out, QueueStatus queue) {
        out.writeUuid(queue.id().topicId());
        out.writeVarint(queue.id().partition());
        out.writeSigned(queue.startOffset());
        QueueCodecs.writeQueueTotals(out, QueueTotals.of(queue));
        out.writeList(queue.stuck(), QueueCodecs::writeQueueStatusStuckKey);
        out.writeString(queue.problem());
    }

    public static QueueStatus read(ByteReader in, String group) {
        QueueId id = new QueueId(group, in.readUuid(), in.readVarint());
        long startOffset = in.readSigned();
        QueueTotals counts = QueueCodecs.readQueueTotals(in);
        return new QueueStatus(
                id,
                startOffset,
                counts.backlog(),
                counts.inFlight(),
                counts.retrying(),
                counts.delayed(),
                counts.oldestTimestampMs(),
                counts.stuckKeys(),
                counts.pendingDeadLetters(),
                counts.deadLetters(),
                in.readList(QueueCodecs::readQueueStatusStuckKey),
                in.readString());
    }
}
