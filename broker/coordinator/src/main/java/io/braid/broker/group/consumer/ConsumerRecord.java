package io.braid.broker.group.consumer;

import io.braid.broker.group.ConsumerGroupRecord;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.log.entry.EntryBatch;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.UnknownFormatException;
import java.util.List;
import java.util.Optional;

/**
 * A change to a consumer group. The key holds the record type, the group id and, for some types, a member id or a
 * regular expression; docs/internals/on-disk-format.md defines the primitives. Immutable.
 *
 * <p>A key is int16 {@code 256 + type} (below level 3: version byte = 0, type byte), the group id string, and for some
 * types another string. A value is version byte = 0, the fields, and tagged fields. {@code ConsumerRecordTest} pins
 * the bytes.
 *
 * <pre>
 * Type  Record           Rest of the key     Value
 * 16    EpochChanged                         group epoch varint, metadata hash long, change time ms long
 * 17    Subscribed       member id           MemberSubscription of Consumer.schema
 * 18    Reconciled       member id           member epoch signed (-2 for a static member that will return), previous
 *                                              epoch signed, state byte (0 stable, 1 must revoke, 2 waiting for
 *                                              others), assigned partition set, partition set to revoke. Tag 0 lists
 *                                              (epoch varint, partition set gained in that epoch), oldest first; the
 *                                              first set is empty and stands for all other partitions
 * 19    Targeted         member id           partition set
 * 20    TargetsComplete                      assignment epoch varint
 * 21    RegexResolved    regular expression  sorted list of topic strings. From level 15, it can instead have one
 *                                              string, * and the expression; assignments then hold slots under the id
 *                                              from PatternSlots
 * </pre>
 *
 * <p>A partition set is a list of topics in id order. Each has a topic id uuid and a list of ranges: the gap after the
 * previous range (varint) and the length (varint).
 *
 * <p>Without EpochChanged, a group is empty and has epoch 1. Without TargetsComplete, it has the empty targets of
 * epoch 1. The metadata hash sums the ids and partition counts of the subscribed topics, and is only compared for
 * equality.
 */
public sealed interface ConsumerRecord extends ConsumerGroupRecord {

    byte EPOCH = FIRST_TYPE;
    byte SUBSCRIPTION = FIRST_TYPE + 1;
    byte ASSIGNMENT = FIRST_TYPE + 2;
    byte TARGET = FIRST_TYPE + 3;
    byte TARGETS_COMPLETE = FIRST_TYPE + 4;
    byte REGEX = FIRST_TYPE + 5;

    /** Returns the part of the key after the group id: a member id, a regular expression, or "". */
    String subject();

    @Override
    default boolean isTombstone() {
        return false;
    }

    @Override
    default void writeKey(ByteWriter out) {
        if (type() != EPOCH && type() != TARGETS_COMPLETE) {
            out.writeString(subject());
        }
    }

    /** Reads a record written by {@link #writeKey} and {@link #writeValue}. {@code value} is null for a tombstone. */
    static ConsumerRecord read(byte type, String groupId, ByteReader key, ByteReader value) {
        if (type < EPOCH || type > REGEX) {
            throw new UnknownFormatException("group record", type, 0);
        }
        String subject = type == EPOCH || type == TARGETS_COMPLETE ? "" : key.readString();
        if (value == null) {
            return new Removed(type, groupId, subject);
        }
        ConsumerRecord record =
                switch (type) {
                    case EPOCH -> new EpochChanged(groupId, value.readVarint(), value.readLong(), value.readLong());
                    case SUBSCRIPTION -> new Subscribed(groupId, subject, ConsumerCodecs.readMemberSubscription(value));
                    case ASSIGNMENT ->
                        new Reconciled(
                                groupId,
                                subject,
                                value.readSignedInt(),
                                value.readSignedInt(),
                                ConsumerCodecs.readMemberState(value),
                                PartitionSetCodec.read(value),
                                PartitionSetCodec.read(value));
                    case TARGET -> new Targeted(groupId, subject, PartitionSetCodec.read(value));
                    case TARGETS_COMPLETE -> new TargetsComplete(groupId, value.readVarint());
                    default -> new RegexResolved(groupId, subject, value.readList(ByteReader::readString));
                };
        if (record instanceof Reconciled reconciled) {
            return reconciled.with(value.readExtension(field -> field.readList(ConsumerCodecs::readGain))
                    .orElse(List.of()));
        }
        value.skipTaggedFields();
        return record;
    }

    /**
     * The group epoch was bumped because the members, their subscriptions or the subscribed topics changed.
     *
     * @param metadataHash a hash of the ids and partition counts of the subscribed topics
     * @param changedMs the time of the change in epoch milliseconds; for an empty group, when it became empty
     */
    record EpochChanged(String groupId, int epoch, long metadataHash, long changedMs) implements ConsumerRecord {
        @Override
        public byte type() {
            return EPOCH;
        }

        @Override
        public String subject() {
            return "";
        }

        @Override
        public void writeValue(ByteWriter out) {
            out.writeVarint(epoch);
            out.writeLong(metadataHash);
            out.writeLong(changedMs);
            out.writeNoTaggedFields();
        }
    }

    /** A member joined or changed its subscription. */
    record Subscribed(String groupId, String subject, MemberSubscription subscription) implements ConsumerRecord {
        @Override
        public byte type() {
            return SUBSCRIPTION;
        }

        @Override
        public void writeValue(ByteWriter out) {
            ConsumerCodecs.writeMemberSubscription(out, subscription);
            out.writeNoTaggedFields();
        }
    }

    /** A member's current assignment or epoch changed. */
    record Reconciled(
            String groupId,
            String subject,
            int epoch,
            int previousEpoch,
            MemberState state,
            PartitionSet assigned,
            PartitionSet pendingRevocation,
            List<Gain> history)
            implements ConsumerRecord {
        /** The partitions that the member has owned since an epoch. The first gain omits them, and stands for all others. */
        public record Gain(int epoch, PartitionSet partitions) {}

        public Reconciled(
                String groupId,
                String subject,
                int epoch,
                int previousEpoch,
                MemberState state,
                PartitionSet assigned,
                PartitionSet pendingRevocation) {
            this(groupId, subject, epoch, previousEpoch, state, assigned, pendingRevocation, List.of());
        }

        Reconciled with(List<Gain> gains) {
            return new Reconciled(
                    groupId, subject, epoch, previousEpoch, state, assigned, pendingRevocation, List.copyOf(gains));
        }

        Member toMember(MemberSubscription subscription) {
            return new Member(subject, subscription, epoch, previousEpoch, state, assigned, pendingRevocation);
        }

        public static Reconciled of(String groupId, Member member) {
            return new Reconciled(
                    groupId,
                    member.memberId(),
                    member.epoch(),
                    member.previousEpoch(),
                    member.state(),
                    member.assigned(),
                    member.pendingRevocation());
        }

        @Override
        public byte type() {
            return ASSIGNMENT;
        }

        @Override
        public void writeValue(ByteWriter out) {
            out.writeSigned(epoch);
            out.writeSigned(previousEpoch);
            ConsumerCodecs.writeMemberState(out, state);
            PartitionSetCodec.write(out, assigned);
            PartitionSetCodec.write(out, pendingRevocation);
            out.writeExtension(
                    Optional.of(history).filter(gains -> !gains.isEmpty()),
                    (field, gains) -> field.writeList(gains, ConsumerCodecs::writeGain));
        }
    }

    /** A member's target assignment. */
    record Targeted(String groupId, String subject, PartitionSet target) implements ConsumerRecord {
        @Override
        public byte type() {
            return TARGET;
        }

        @Override
        public void writeValue(ByteWriter out) {
            PartitionSetCodec.write(out, target);
            out.writeNoTaggedFields();
        }
    }

    /** Completes the target assignment for a group epoch. */
    record TargetsComplete(String groupId, int epoch) implements ConsumerRecord {
        @Override
        public byte type() {
            return TARGETS_COMPLETE;
        }

        @Override
        public String subject() {
            return "";
        }

        @Override
        public void writeValue(ByteWriter out) {
            out.writeVarint(epoch);
            out.writeNoTaggedFields();
        }
    }

    /**
     * The topics that a regular expression matches.
     *
     * @param subject the regular expression
     * @param topics the sorted topic names
     */
    record RegexResolved(String groupId, String subject, List<String> topics) implements ConsumerRecord {
        /** Leaves room in the largest log entry for the key, and for the records that precede this one in its batch. */
        private static final int MAX_BYTES = EntryBatch.MAX_BATCH_BYTES - (1 << 20);

        /** A topic id with one range, in both the assigned and the revoked partitions of a member's record. */
        private static final int ASSIGNMENT_BYTES = 48;

        public RegexResolved {
            topics = List.copyOf(topics);
        }

        /** Returns whether the names fit in one log entry, and so does their assignment to one member. */
        static boolean isStorable(List<String> topics) {
            return topics.size() <= MAX_BYTES / ASSIGNMENT_BYTES
                    && topics.stream().mapToLong(name -> name.length() + 2L).sum() <= MAX_BYTES;
        }

        @Override
        public byte type() {
            return REGEX;
        }

        @Override
        public void writeValue(ByteWriter out) {
            out.writeList(topics, ByteWriter::writeString);
            out.writeNoTaggedFields();
        }
    }

    /** A tombstone. */
    record Removed(byte type, String groupId, String subject) implements ConsumerRecord {
        @Override
        public boolean isTombstone() {
            return true;
        }

        @Override
        public void writeValue(ByteWriter out) {
            throw new IllegalStateException("type=" + type);
        }
    }
}
