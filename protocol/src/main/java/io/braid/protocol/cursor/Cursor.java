package io.braid.protocol.cursor;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.text.KeyText;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * A reader's position in a topic. A forward read returns the records at and above the offsets, and a backward read the
 * records below them. A cursor stays valid through failovers, moves and added partitions, but only in its topic.
 *
 * @param topicId {@link Uuid#ZERO_UUID} if the cursor applies to any topic
 * @param offsets the offset in each partition, which is 0 for an omitted partition. A scan has offsets only for moved partitions
 * @param epochs the leader epochs in which the offsets were read, which reveal a truncation (KIP-320)
 * @param shards the progress of a scan, which reads an omitted shard from its start
 * @param fromMs the timestamp below which a wide read skips records, or {@link #ANY_TIME}
 * @param trail the state of a read of one key's history
 */
public record Cursor(
        Uuid topicId,
        Map<Integer, Long> offsets,
        Map<Integer, Integer> epochs,
        List<ShardProgress> shards,
        long fromMs,
        KeyTrail trail) {
    public static final long ANY_TIME = -1;
    public static final Cursor START = atTime(ANY_TIME);

    /** Up to this partition count, a position names every partition that can receive the key. */
    public static final int NARROW_PARTITIONS = 32;

    private static final byte FORMAT = 1;

    /** The format with {@link PartitionRuns}, which keeps a read of many partitions within the length of a URL. */
    private static final byte PACKED_FORMAT = 2;

    private static final int MIN_PACKED = 256;
    private static final int MAX_PACKED = 16_384;

    /** The text has the trail as the epoch of this impossible partition, so that release 0.5.0 accepts and keeps it. */
    private static final int TRAIL = Integer.MAX_VALUE;

    public Cursor {
        offsets.forEach((partition, offset) -> {
            if (partition < 0 || offset < 0) {
                throw new IllegalArgumentException("invalid position: partition=" + partition + " offset=" + offset);
            }
        });
        offsets = PartitionMap.copyOf(offsets);
        epochs = PartitionMap.copyOf(epochs);
        shards = List.copyOf(shards);
    }

    public Cursor(Uuid topicId, Map<Integer, Long> offsets, Map<Integer, Integer> epochs, KeyTrail trail) {
        this(topicId, offsets, epochs, List.of(), ANY_TIME, trail);
    }

    /** Creates a cursor that the broker does not check for a truncation. */
    public Cursor(Uuid topicId, Map<Integer, Long> offsets) {
        this(topicId, offsets, Map.of(), KeyTrail.NONE);
    }

    public static Cursor ofScan(List<ShardProgress> shards, Map<Integer, Long> moved, long fromMs) {
        return new Cursor(Uuid.ZERO_UUID, moved, Map.of(), shards, fromMs, KeyTrail.NONE);
    }

    public static Cursor atTime(long fromMs) {
        return ofScan(List.of(), Map.of(), fromMs);
    }

    /** Returns another point among the records of the same read. */
    public Cursor at(Map<Integer, Long> otherOffsets) {
        return new Cursor(topicId, otherOffsets, epochs, shards, fromMs, trail);
    }

    /** Returns the same point, as read from a given topic in the given leader epochs. */
    public Cursor in(Uuid otherTopicId, Map<Integer, Integer> otherEpochs) {
        return new Cursor(otherTopicId, offsets, otherEpochs, shards, fromMs, trail);
    }

    public Cursor with(KeyTrail other) {
        return new Cursor(topicId, offsets, epochs, shards, fromMs, other);
    }

    /** Returns whether a read from here finds every record. */
    public boolean isStart() {
        return fromMs == ANY_TIME
                && shards.stream().allMatch(ShardProgress::isStart)
                && offsets.values().stream().allMatch(offset -> offset == 0);
    }

    /**
     * Parses the result of {@link #toText} for the same key.
     *
     * @throws IllegalArgumentException if the text is not a position of the key
     */
    public static Cursor parse(String text, byte[] key) {
        Cursor position;
        int keyChecksum;
        try {
            ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(text));
            int format = in.readByte();
            if (format != FORMAT && format != PACKED_FORMAT) {
                throw new MalformedException("unknown format");
            }
            keyChecksum = in.readInt32();
            Uuid topicId = in.readUuid();
            if (topicId.equals(Uuid.ZERO_UUID)) {
                throw new MalformedException("no topic id");
            }
            Map<Integer, Long> offsets;
            Map<Integer, Integer> epochs = new TreeMap<>();
            if (format == PACKED_FORMAT) {
                offsets = PartitionRuns.unpack(in.readBytes(), MAX_PACKED);
                PartitionRuns.unpack(in.readBytes(), MAX_PACKED)
                        .forEach((partition, epoch) -> epochs.put(partition, epoch.intValue()));
                epochs.put(TRAIL, in.readVarint());
            } else {
                offsets = in.readMap(ByteReader::readVarint, ByteReader::readVarlong);
                epochs.putAll(in.readMap(ByteReader::readVarint, ByteReader::readVarint));
            }
            KeyTrail trail = KeyTrail.ofBits(epochs.getOrDefault(TRAIL, 0));
            epochs.remove(TRAIL);
            position = new Cursor(topicId, offsets, epochs, trail);
            in.expectEnd();
        } catch (IllegalArgumentException | MalformedException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a position; use the position that a read of the key returned", e);
        }
        if (keyChecksum != checksum(key)) {
            throw new IllegalArgumentException("the position '" + text + "' belongs to another key than "
                    + KeyText.quote(key) + "; use the position that a read of this key returned");
        }
        return position;
    }

    /** Returns the opaque, URL-safe form of a history's cursor. It is bound to the key, because it would skip records of another. */
    public String toText(byte[] key) {
        ByteWriter out = new ByteWriter(48);
        boolean packs = offsets.size() >= MIN_PACKED && isPackable(offsets) && isPackable(epochs);
        out.writeByte(packs ? PACKED_FORMAT : FORMAT);
        out.writeInt32(checksum(key));
        out.writeUuid(topicId);
        if (packs) {
            out.writeBytes(PartitionRuns.pack(offsets));
            out.writeBytes(PartitionRuns.pack(epochs));
            out.writeVarint(trail.bits());
        } else {
            out.writeMap(offsets, ByteWriter::writeVarint, ByteWriter::writeVarlong);
            Map<Integer, Integer> withTrail = new TreeMap<>(epochs);
            withTrail.put(TRAIL, trail.bits());
            out.writeMap(withTrail, ByteWriter::writeVarint, ByteWriter::writeVarint);
        }
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
    }

    private static boolean isPackable(Map<Integer, ? extends Number> numbers) {
        return numbers.size() <= MAX_PACKED
                && numbers.values().stream()
                        .allMatch(number -> number.longValue() >= 0 && number.longValue() <= PartitionRuns.MAX_NUMBER);
    }

    private static int checksum(byte[] key) {
        CRC32C crc = new CRC32C();
        crc.update(key);
        return (int) crc.getValue();
    }
}
