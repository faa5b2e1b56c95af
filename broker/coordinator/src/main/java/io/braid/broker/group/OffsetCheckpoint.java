package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorPosition;
import io.braid.broker.coordinator.RecordLayout;
import io.braid.broker.group.record.GroupRecord;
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
 * The complete state of a core at a position in its log, so that a load replays only the later records.
 * Immutable, until a core adopts the pages.
 *
 * <p>A run in {@code offsets/PARTITION/} maps the key (0, 0, 1, page id * 4096 + partition % 4096) to signed varints
 * for the offset, leader epoch, commit time and expiry time, followed by the metadata's length and UTF-16 units as
 * varints. These keys have no tombstones, because the pages in the checkpoint decide which offsets exist.
 *
 * <p>The offsets of a group's overflow have tombstones, and the key (overflow id, {@code a >>> 1},
 * {@code b >>> 1 | 1}, partition), where {@code a} and {@code b} are the first two big-endian int64 of the topic
 * name's SHA-256. The value is the topic id as two varints, the fields above, and the name's UTF-16 units as varints.
 * Overflow ids are positive, and come from the counter of page ids.
 *
 * <pre>
 * Field of checkpoint               Encoding
 * Version                           One byte: 2 if there are overflows (from level 15), otherwise 1
 * Last batch covered                Signed varints: base offset, next offset, the batch's CRC
 * Runs                              A list of 8-byte ids, newest first
 * Groups, pending offsets and       A list of keys and values, as in the log
 *   offsets on the heap
 * Stored topics                     A list of group id, topic name, topic id and a list of pages
 * Page                              Id, first partition, bitmap, minimum commit time, minimum expiry time, maximum
 *                                     commit time, maximum metadata length
 * Counters                          The next page id, and the number of offsets removed since the last full merge
 * Overflows (version 2)             A list of group id, id and number of offsets (signed varints), and the four bounds
 *                                     of a page
 * CRC                               CRC32C of all earlier bytes
 * </pre>
 *
 * @param runs the runs with the values of the stored offsets, newest first
 */
public record OffsetCheckpoint(CoordinatorPosition position, List<Long> runs, Heap heap, List<Overflow> overflows) {
    private static final byte VERSION = 1;

    /** Used only if there are overflows, so that older releases can read all other checkpoints. */
    private static final byte OVERFLOW_VERSION = 2;

    /**
     * The part of the state that is on the heap.
     *
     * @param records rebuild everything except the stored offsets
     * @param removed the number of removed offsets whose values may still be in the runs
     */
    public record Heap(List<GroupRecord> records, List<Topic> topics, long nextPageId, long removed) {}

    /** The stored offsets of one group and topic. */
    public record Topic(String groupId, String name, Uuid topicId, List<OffsetPage> pages) {}

    /** The summary of a group's {@link OverflowOffsets}. */
    public record Overflow(String groupId, long id, long size, OffsetBounds bounds) {
        public Overflow grownBy(Map<Long, Long> growth) {
            return new Overflow(groupId, id, size + growth.getOrDefault(id, 0L), bounds);
        }
    }

    public byte[] encode(RecordLayout<GroupRecord> layout) {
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

    /**
     * Parses a stored checkpoint.
     *
     * @throws MalformedException if the bytes are not a checkpoint of this version
     */
    public static OffsetCheckpoint decode(byte[] bytes, RecordLayout<GroupRecord> layout) {
        byte[] body = Arrays.copyOf(bytes, Math.max(0, bytes.length - Integer.BYTES));
        if (body.length == 0
                || ByteBuffer.wrap(bytes).getInt(body.length) != crc(body)
                || (body[0] != VERSION && body[0] != OVERFLOW_VERSION)) {
            throw new MalformedException("the checkpoint has a checksum mismatch or an unknown version");
        }

        ByteReader in = new ByteReader(body);
        in.readByte();
        CoordinatorPosition position = new CoordinatorPosition(in.readSigned(), in.readSigned(), in.readSignedInt());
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
