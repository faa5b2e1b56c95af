package io.braid.broker.group;

import io.braid.broker.coordinator.LogPosition;
import io.braid.broker.coordinator.RecordLayout;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * The complete state of a core at a position in its log, so that a load replays only the later records. See
 * docs/internals/on-disk-format.md. Immutable, until a core adopts the pages.
 *
 * @param runs the runs with the values of the stored offsets, newest first
 */
record OffsetCheckpoint(LogPosition position, List<Long> runs, Heap heap, List<Overflow> overflows) {
    private static final byte VERSION = 1;

    /** Used only if there are overflows, so that older releases can read all other checkpoints. */
    private static final byte OVERFLOW_VERSION = 2;

    /**
     * The part of the state that is on the heap.
     *
     * @param records rebuild everything except the stored offsets
     * @param removed the number of removed offsets whose values may still be in the runs
     */
    record Heap(List<GroupRecord> records, List<Topic> topics, long nextPageId, long removed) {}

    /** The stored offsets of one group and topic. */
    record Topic(String groupId, String name, Uuid topicId, List<OffsetPage> pages) {}

    /** The summary of a group's {@link OverflowOffsets}. */
    record Overflow(String groupId, long id, long size, OffsetBounds bounds) {
        Overflow grownBy(Map<Long, Long> growth) {
            return new Overflow(groupId, id, size + growth.getOrDefault(id, 0L), bounds);
        }
    }

    byte[] encode(RecordLayout<GroupRecord> layout) {
        ByteWriter out = new ByteWriter(1024);
        out.writeByte(overflows.isEmpty() ? VERSION : OVERFLOW_VERSION);
        out.writeSigned(position.baseOffset());
        out.writeSigned(position.nextOffset());
        out.writeSigned(position.checksum());
        out.writeList(runs, ByteWriter::writeLong);
        out.writeList(heap.records(), (to, record) -> {
            to.writeBytes(layout.key(record));
            to.writeBytes(layout.value(record));
        });
        out.writeList(heap.topics(), (to, topic) -> {
            to.writeString(topic.groupId());
            to.writeString(topic.name());
            to.writeUuid(topic.topicId());
            to.writeList(topic.pages(), (into, page) -> page.write(into));
        });
        out.writeSigned(heap.nextPageId());
        out.writeSigned(heap.removed());
        if (!overflows.isEmpty()) {
            out.writeList(overflows, (to, overflow) -> {
                to.writeString(overflow.groupId());
                to.writeSigned(overflow.id());
                to.writeSigned(overflow.size());
                overflow.bounds().writeBounds(to);
            });
        }

        byte[] body = out.toByteArray();
        return ByteBuffer.allocate(body.length + Integer.BYTES)
                .put(body)
                .putInt(crc(body))
                .array();
    }

    /** @throws MalformedException if the bytes are not a checkpoint of this version */
    static OffsetCheckpoint decode(byte[] bytes, RecordLayout<GroupRecord> layout) {
        byte[] body = Arrays.copyOf(bytes, Math.max(0, bytes.length - Integer.BYTES));
        if (body.length == 0
                || ByteBuffer.wrap(bytes).getInt(body.length) != crc(body)
                || (body[0] != VERSION && body[0] != OVERFLOW_VERSION)) {
            throw new MalformedException("the checkpoint has a checksum mismatch or an unknown version");
        }

        ByteReader in = new ByteReader(body);
        in.readByte();
        LogPosition position = new LogPosition(in.readSigned(), in.readSigned(), in.readSignedInt());
        List<Long> runs = in.readList(ByteReader::readLong);
        List<GroupRecord> records = in.readList(from -> layout.read(from.readBytes(), from.readBytes()));
        List<Topic> topics = in.readList(from ->
                new Topic(from.readString(), from.readString(), from.readUuid(), from.readList(OffsetPage::read)));
        Heap heap = new Heap(records, topics, in.readSigned(), in.readSigned());
        List<Overflow> overflows = body[0] == VERSION
                ? List.of()
                : in.readList(from -> new Overflow(
                        from.readString(), from.readSigned(), from.readSigned(), OffsetBounds.readBounds(from)));
        in.expectEnd();
        return new OffsetCheckpoint(position, runs, heap, overflows);
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
