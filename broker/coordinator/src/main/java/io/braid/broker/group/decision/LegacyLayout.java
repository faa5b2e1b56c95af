package io.braid.broker.group.decision;

import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.record.ClassicGroupRemoved;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.GroupCodecs;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.UnknownFormatException;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;

/**
 * Reads the records that clusters wrote while {@code metadata.version} was below 3. A key holds the version,
 * type, group id and any further identifiers; a value holds the version, fields and tagged fields.
 *
 * <pre>
 * key      version byte = 0, type byte, group id string, type-specific fields
 * value    version byte = 0, fields, tagged fields
 * </pre>
 *
 * <pre>
 * Type   Record               Rest of the key             Value
 * 0      OffsetCommitted      topic id uuid, partition    offset signed, leader epoch signed (-1 if unknown), metadata
 *                               varint                      string, commit time ms signed, expiry time ms signed (-1
 *                                                           for the default retention)
 * 1      ClassicGroupChanged                              generation signed, protocol type string, protocol string,
 *                                                           leader id string, change time ms signed, list of members
 *                                                           (member id string, instance id string ("" if dynamic),
 *                                                           client id string, client host string, rebalance timeout ms
 *                                                           signed, session timeout ms signed, metadata bytes,
 *                                                           assignment bytes, tagged fields)
 * 16-21  Consumer protocol
 * </pre>
 *
 * <p>For example, the key for group "g" and partition 3 is {@code 00 00 01 67}, the topic id and {@code 03}. Offset 42
 * without metadata has the value {@code 00 54 01 00}, the commit time in 6 bytes, and {@code 01 00}.
 *
 * <p>Only a classic group's key starts like a key in Kafka's layout ({@code 00 01}). It belongs to the old layout if
 * the varint-prefixed group id ends exactly at the end of the key. {@code RecordCodecTest} pins the bytes of both
 * layouts.
 */
public final class LegacyLayout {
    private static final byte VERSION = 0;
    private static final byte OFFSET = 0;
    private static final byte CLASSIC_GROUP = 1;

    private final GroupProtocols protocols;
    private final Supplier<ClusterImage> image;

    /** @param image resolves topic names, because this layout stores only topic ids */
    LegacyLayout(GroupProtocols protocols, Supplier<ClusterImage> image) {
        this.protocols = protocols;
        this.image = image;
    }

    /**
     * Returns whether a key uses this layout. The only ambiguous prefix is the bytes 0, 1, which start both a classic
     * group key here and an offset commit key in {@link KafkaLayout}. The group id's length follows, as a varint here
     * and as two bytes there. Kafka's key also holds a topic and a partition, so it is always longer than the varint
     * implies.
     */
    public static boolean matches(byte[] key) {
        if (key.length < 3 || key[0] != VERSION) {
            return false;
        }
        if (key[1] != CLASSIC_GROUP) {
            return key[1] == OFFSET || key[1] >= ConsumerGroupRecord.FIRST_TYPE;
        }
        if (key[2] < 0) {
            return true; // a multi-byte varint; Kafka's length would be negative
        }
        return key.length == 3 + key[2];
    }

    /** Reads a record. Returns null for an offset of a deleted topic, because topic ids are never reused. */
    GroupRecord read(byte[] key, byte[] value) {
        ByteReader keyIn = new ByteReader(key);
        expectVersion(keyIn);
        byte type = keyIn.readByte();
        String groupId = keyIn.readString();
        ByteReader valueIn = null;
        if (value != null) {
            valueIn = new ByteReader(value);
            expectVersion(valueIn);
        }
        GroupRecord record = read(type, groupId, keyIn, valueIn);
        keyIn.expectEnd();
        if (valueIn != null) {
            valueIn.expectEnd();
        }
        return record;
    }

    private GroupRecord read(byte type, String groupId, ByteReader key, ByteReader value) {
        if (type >= ConsumerGroupRecord.FIRST_TYPE) {
            return protocols.read(type, groupId, key, value);
        }
        if (type == OFFSET) {
            Uuid topicId = key.readUuid();
            int partition = key.readVarint();
            CommittedOffset offset = value == null ? null : GroupCodecs.readCommittedOffset(value);
            String topic = image.get().topic(topicId).map(TopicImage::name).orElse(null);
            if (topic == null) {
                return null;
            }
            return offset == null
                    ? new OffsetRemoved(groupId, topic, topicId, partition)
                    : new OffsetCommitted(groupId, topic, topicId, partition, offset);
        }
        if (type == CLASSIC_GROUP) {
            return value == null
                    ? new ClassicGroupRemoved(groupId)
                    : GroupCodecs.readClassicGroupChanged(value).withGroupId(groupId);
        }
        throw new UnknownFormatException("group record", type, VERSION);
    }

    private static void expectVersion(ByteReader in) {
        byte version = in.readByte();
        if (version != VERSION) {
            throw new UnknownFormatException("group record", -1, version);
        }
    }
}
