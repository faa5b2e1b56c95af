package io.braid.broker.group.decision;

import io.braid.broker.coordinator.RecordLayout;
import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.record.ClassicGroupChanged;
import io.braid.broker.group.record.ClassicGroupRemoved;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.GroupStarted;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetPending;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.broker.group.record.OffsetSettled;
import io.braid.broker.group.record.TopicStarted;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.UnknownFormatException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * Kafka's layout for committed offsets and classic groups (OffsetCommitKey and GroupMetadataKey, with version 3
 * values), used because lag monitors read this topic. Extra fields follow Kafka's fields, where its readers stop.
 * Consumer groups use key types from {@link #OWN_TYPES} up, which Kafka does not use and its readers skip.
 *
 * <p>A string is an int16 length (-1 for null) and UTF-8. docs/internals/on-disk-format.md defines the primitives.
 *
 * <pre>
 * Key type (int16)  Record                      Rest of the key             Value
 * 1                 Committed offset            group string, topic         int16 3, offset int64, leader epoch int32
 *                     (OffsetCommitKey)           string, partition int32     (-1 if unknown), metadata string, commit
 *                                                                             time ms int64; then Braid's tagged
 *                                                                             fields: 0 topic id (16 bytes), 1 expiry
 *                                                                             time ms int64 (only if set explicitly;
 *                                                                             from level 11, -2 marks an offset that a
 *                                                                             mirror link copied)
 * 2                 Classic group               group string                int16 3, protocol type string, generation
 *                     (GroupMetadataKey)                                      int32, protocol and leader id (nullable
 *                                                                             strings), change time ms int64, int32
 *                                                                             count of members (member id string,
 *                                                                             instance id nullable string, client id
 *                                                                             string, client host string, rebalance
 *                                                                             timeout ms int32, session timeout ms
 *                                                                             int32, metadata and assignment each as
 *                                                                             int32 length and bytes); then Braid's
 *                                                                             tagged fields
 * 257               Pending transactional       group string, producer id   version byte = 0, producer epoch signed,
 *                     offset                      int64, topic string,        transaction stamp signed, then a
 *                                                 partition varint, as        committed offset's fields from the
 *                                                 primitives                  offset on
 * 264               A group has started to      group string, topic id, as  version byte = 0, partition count varint
 *                     read a topic (from level    primitives
 *                     15)
 * 265               A group's start (from       group string, scope string, version byte = 0, version of the metadata
 *                     level 16)                   as primitives               varlong, copied boolean
 * 272-277           Consumer protocol
 * 288-294           Streams groups
 * 304-308           Share groups
 * </pre>
 *
 * <p>For example, the key for group "g", topic "t" and partition 3 is {@code 00 01 00 01 67 00 01 74 00 00 00 03}.
 */
final class KafkaLayout implements RecordLayout<GroupRecord> {
    private static final short OFFSET_COMMIT = 1;
    private static final short GROUP_METADATA = 2;
    private static final short OWN_TYPES = 256;
    /** The key type of an offset in an open transaction. Kafka uses transactional batches for these instead. */
    private static final short OFFSET_PENDING = OWN_TYPES + 1;

    private static final short TOPIC_STARTED = OWN_TYPES + 8;
    private static final short GROUP_STARTED = OWN_TYPES + 9;

    /** The newest non-flexible version; some monitors support nothing newer. */
    private static final short VALUE_VERSION = 3;

    private static final byte OWN_VALUE_VERSION = 0;

    private static final int TOPIC_ID = 0;
    private static final int EXPIRE_MS = 1;

    private final GroupProtocols protocols;

    KafkaLayout(GroupProtocols protocols) {
        this.protocols = protocols;
    }

    // ---- writing

    @Override
    public byte[] key(GroupRecord record) {
        ByteWriter out = new ByteWriter(64);
        if (record instanceof OffsetCommitted committed) {
            offsetKey(out, committed.groupId(), committed.topic(), committed.partition());
        } else if (record instanceof OffsetRemoved removed) {
            offsetKey(out, removed.groupId(), removed.topic(), removed.partition());
        } else if (record instanceof OffsetPending pending) {
            pendingKey(out, pending.groupId(), pending.producerId(), pending.topic(), pending.partition());
        } else if (record instanceof OffsetSettled settled) {
            pendingKey(out, settled.groupId(), settled.producerId(), settled.topic(), settled.partition());
        } else if (record instanceof TopicStarted started) {
            out.writeInt16(TOPIC_STARTED);
            out.writeString(started.groupId());
            out.writeUuid(started.topicId());
        } else if (record instanceof GroupStarted started) {
            out.writeInt16(GROUP_STARTED);
            out.writeString(started.groupId());
            out.writeString(started.scope());
        } else if (record instanceof ConsumerGroupRecord<?> of) {
            out.writeInt16((short) (OWN_TYPES + of.type()));
            out.writeString(of.groupId());
            of.writeKey(out);
        } else {
            out.writeInt16(GROUP_METADATA);
            writeString(out, record.groupId());
        }
        return out.toByteArray();
    }

    @Override
    public byte[] value(GroupRecord record) {
        ByteWriter out = new ByteWriter(64);
        if (record instanceof OffsetCommitted committed) {
            out.writeInt16(VALUE_VERSION);
            writeOffset(out, committed.topicId(), committed.offset());
        } else if (record instanceof OffsetPending pending) {
            out.writeByte(OWN_VALUE_VERSION);
            out.writeSigned(pending.producerEpoch());
            out.writeSigned(pending.stamp());
            writeOffset(out, pending.topicId(), pending.offset());
        } else if (record instanceof TopicStarted started && !started.isTombstone()) {
            out.writeByte(OWN_VALUE_VERSION);
            out.writeVarint(started.partitionCount());
        } else if (record instanceof GroupStarted started && !started.isTombstone()) {
            out.writeByte(OWN_VALUE_VERSION);
            out.writeVarlong(started.version());
            out.writeBoolean(started.copied());
        } else if (record instanceof ClassicGroupChanged changed) {
            out.writeInt16(VALUE_VERSION);
            writeGroup(out, changed);
        } else if (record instanceof ConsumerGroupRecord<?> of && !of.isTombstone()) {
            out.writeByte(OWN_VALUE_VERSION);
            of.writeValue(out);
        } else {
            return null;
        }
        return out.toByteArray();
    }

    private static void offsetKey(ByteWriter out, String groupId, String topic, int partition) {
        out.writeInt16(OFFSET_COMMIT);
        writeString(out, groupId);
        writeString(out, topic);
        out.writeInt32(partition);
    }

    private static void pendingKey(ByteWriter out, String groupId, long producerId, String topic, int partition) {
        out.writeInt16(OFFSET_PENDING);
        out.writeString(groupId);
        out.writeLong(producerId);
        out.writeString(topic);
        out.writeVarint(partition);
    }

    private static void writeOffset(ByteWriter out, Uuid topicId, CommittedOffset offset) {
        out.writeLong(offset.offset());
        out.writeInt32(offset.leaderEpoch());
        writeString(out, offset.metadata());
        out.writeLong(offset.commitMs());
        boolean expires = offset.expireMs() != CommittedOffset.NO_EXPIRY;
        out.writeVarint(expires ? 2 : 1);
        out.writeVarint(TOPIC_ID);
        out.writeVarint(2 * Long.BYTES);
        out.writeUuid(topicId);
        if (expires) {
            out.writeVarint(EXPIRE_MS);
            out.writeVarint(Long.BYTES);
            out.writeLong(offset.expireMs());
        }
    }

    private static void writeGroup(ByteWriter out, ClassicGroupChanged group) {
        writeString(out, group.protocolType());
        out.writeInt32(group.generation());
        writeNullable(out, group.protocol());
        writeNullable(out, group.leader());
        out.writeLong(group.changedMs());
        out.writeInt32(group.members().size());
        for (ClassicGroupChanged.Member member : group.members()) {
            writeString(out, member.memberId());
            writeNullable(out, member.instanceId());
            writeString(out, member.clientId());
            writeString(out, member.clientHost());
            out.writeInt32(member.rebalanceTimeoutMs());
            out.writeInt32(member.sessionTimeoutMs());
            out.writeInt32(member.metadata().length);
            out.writeRaw(member.metadata());
            out.writeInt32(member.assignment().length);
            out.writeRaw(member.assignment());
        }
        out.writeNoTaggedFields();
    }

    // ---- reading

    @Override
    public GroupRecord read(byte[] key, byte[] value) {
        ByteReader keyIn = new ByteReader(key);
        ByteReader valueIn = value == null ? null : new ByteReader(value);
        short type = keyIn.readInt16();
        GroupRecord record = switch (type) {
            case OFFSET_COMMIT -> readOffset(keyIn, valueIn);
            case GROUP_METADATA -> readGroup(readString(keyIn), valueIn);
            case OFFSET_PENDING -> readPending(keyIn, valueIn);
            case TOPIC_STARTED -> readStarted(keyIn, valueIn);
            case GROUP_STARTED -> readGroupStarted(keyIn, valueIn);
            default -> readOwn(type, keyIn, valueIn);
        };
        keyIn.expectEnd();
        if (valueIn != null) {
            valueIn.expectEnd();
        }
        return record;
    }

    /** Like {@link #read}, but returns null unless the record is a committed or pending offset, or the tombstone of one. */
    static GroupRecord readIfOffset(byte[] key, byte[] value) {
        ByteReader keyIn = new ByteReader(key);
        ByteReader valueIn = value == null ? null : new ByteReader(value);
        return switch (keyIn.readInt16()) {
            case OFFSET_COMMIT -> readOffset(keyIn, valueIn);
            case OFFSET_PENDING -> readPending(keyIn, valueIn);
            default -> null;
        };
    }

    private GroupRecord readOwn(short type, ByteReader key, ByteReader value) {
        if (type < OWN_TYPES + ConsumerGroupRecord.FIRST_TYPE || type > OWN_TYPES + Byte.MAX_VALUE) {
            throw new UnknownFormatException("group record", type, 0);
        }
        if (value != null) {
            expectVersion(type, value.readByte(), OWN_VALUE_VERSION);
        }
        return protocols.read((byte) (type - OWN_TYPES), key.readString(), key, value);
    }

    private static GroupRecord readOffset(ByteReader key, ByteReader value) {
        String groupId = readString(key);
        String topic = readString(key);
        int partition = key.readInt32();
        if (value == null) {
            return new OffsetRemoved(groupId, topic, Uuid.ZERO_UUID, partition);
        }
        expectVersion(OFFSET_COMMIT, value.readInt16(), VALUE_VERSION);
        OffsetValue read = readOffset(value);
        return new OffsetCommitted(groupId, topic, read.topicId(), partition, read.offset());
    }

    private static GroupRecord readStarted(ByteReader key, ByteReader value) {
        if (value == null) {
            return TopicStarted.tombstone(key.readString(), key.readUuid());
        }
        expectVersion(TOPIC_STARTED, value.readByte(), OWN_VALUE_VERSION);
        return new TopicStarted(key.readString(), key.readUuid(), value.readVarint());
    }

    private static GroupRecord readGroupStarted(ByteReader key, ByteReader value) {
        if (value == null) {
            return GroupStarted.tombstone(key.readString(), key.readString());
        }
        expectVersion(GROUP_STARTED, value.readByte(), OWN_VALUE_VERSION);
        return new GroupStarted(key.readString(), key.readString(), value.readVarlong(), value.readBoolean());
    }

    private static GroupRecord readPending(ByteReader key, ByteReader value) {
        String groupId = key.readString();
        long producerId = key.readLong();
        String topic = key.readString();
        int partition = key.readVarint();
        if (value == null) {
            return new OffsetSettled(groupId, producerId, topic, partition);
        }
        expectVersion(OFFSET_PENDING, value.readByte(), OWN_VALUE_VERSION);
        short epoch = (short) value.readSigned();
        long stamp = value.readSigned();
        OffsetValue read = readOffset(value);
        return new OffsetPending(groupId, producerId, epoch, stamp, topic, read.topicId(), partition, read.offset());
    }

    /** The fields that {@link #writeOffset} writes. */
    private record OffsetValue(Uuid topicId, CommittedOffset offset) {}

    private static OffsetValue readOffset(ByteReader value) {
        long offset = value.readLong();
        int leaderEpoch = value.readInt32();
        String metadata = readString(value);
        long commitMs = value.readLong();
        Uuid topicId = Uuid.ZERO_UUID;
        long expireMs = CommittedOffset.NO_EXPIRY;
        for (int left = value.readVarint(); left > 0; left--) {
            int tag = value.readVarint();
            ByteReader field = new ByteReader(value.readBytes());
            if (tag == TOPIC_ID) {
                topicId = field.readUuid();
            } else if (tag == EXPIRE_MS) {
                expireMs = field.readLong();
            }
        }
        return new OffsetValue(topicId, new CommittedOffset(offset, leaderEpoch, metadata, commitMs, expireMs));
    }

    private static GroupRecord readGroup(String groupId, ByteReader in) {
        if (in == null) {
            return new ClassicGroupRemoved(groupId);
        }
        expectVersion(GROUP_METADATA, in.readInt16(), VALUE_VERSION);
        String protocolType = readString(in);
        int generation = in.readInt32();
        String protocol = readString(in);
        String leader = readString(in);
        long changedMs = in.readLong();
        List<ClassicGroupChanged.Member> members = new ArrayList<>();
        for (int left = in.readInt32(); left > 0; left--) {
            members.add(new ClassicGroupChanged.Member(
                    readString(in),
                    readString(in),
                    readString(in),
                    readString(in),
                    in.readInt32(),
                    in.readInt32(),
                    in.readRaw(in.readInt32()),
                    in.readRaw(in.readInt32())));
        }
        in.skipTaggedFields();
        return new ClassicGroupChanged(groupId, generation, protocolType, protocol, leader, changedMs, members);
    }

    private static void expectVersion(short type, int version, int known) {
        if (version != known) {
            throw new UnknownFormatException("group record", type, version);
        }
    }

    // ---- Kafka's strings

    private static void writeString(ByteWriter out, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > Short.MAX_VALUE) {
            throw new IllegalArgumentException("a string of " + bytes.length + " bytes is too long for a group record");
        }
        out.writeInt16((short) bytes.length);
        out.writeRaw(bytes);
    }

    /** Writes "" as a null string, which is how Kafka represents an absent value. */
    private static void writeNullable(ByteWriter out, String value) {
        if (value.isEmpty()) {
            out.writeInt16((short) -1);
        } else {
            writeString(out, value);
        }
    }

    private static String readString(ByteReader in) {
        short length = in.readInt16();
        if (length < -1) {
            throw new MalformedException("length " + length);
        }
        return length == -1 ? "" : new String(in.readRaw(length), StandardCharsets.UTF_8);
    }
}
