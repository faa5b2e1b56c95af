package io.braid.broker.group.consumer;

import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.record.RecordType;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The record types of a consumer group. The key holds the type, the group id and, for some types, a member id or a
 * regular expression; docs/internals/on-disk-format.md defines the primitives. Streams and share groups use the first
 * five types under other numbers.
 *
 * <p>A key is int16 {@code 256 + type} (below level 3: version byte = 0, type byte), the group id string, and for some
 * types another string. A value is version byte = 0, the fields, and tagged fields. {@code ConsumerRecordTest} pins
 * the bytes.
 *
 * <pre>
 * Type  Record           Rest of the key     Value
 * 16    EPOCH                                group epoch varint, metadata hash long, change time ms long
 * 17    SUBSCRIPTION     member id           MemberSubscription of Consumer.schema
 * 18    ASSIGNMENT       member id           member epoch signed (-2 for a static member that will return), previous
 *                                              epoch signed, state byte (0 stable, 1 must revoke, 2 waiting for
 *                                              others), assigned partition set, partition set to revoke. Tag 0 lists
 *                                              (epoch varint, partition set gained in that epoch), oldest first; the
 *                                              first set is empty and stands for all other partitions
 * 19    TARGET           member id           partition set
 * 20    TARGETS_COMPLETE                     assignment epoch varint
 * 21    REGEX            regular expression  sorted list of topic strings. From level 15, it can instead have one
 *                                              string, * and the expression; assignments then hold slots under the id
 *                                              from PatternSlots
 * </pre>
 *
 * <p>A partition set is a list of topics in id order. Each has a topic id uuid and a list of ranges: the gap after the
 * previous range (varint) and the length (varint).
 *
 * <p>Without EPOCH, a group is empty and has epoch 1. Without TARGETS_COMPLETE, it has the empty targets of
 * epoch 1. The metadata hash sums the ids and partition counts of the subscribed topics, and is only compared for
 * equality.
 */
public final class RecordTypes {
    /** The group epoch was bumped because the members, their subscriptions or the subscribed topics changed. */
    public static final RecordType<GroupEpoch> EPOCH =
            RecordType.untagged(0, false, ConsumerCodecs::writeGroupEpoch, ConsumerCodecs::readGroupEpoch);

    /** A member joined or changed its subscription. */
    public static final RecordType<MemberSubscription> SUBSCRIPTION = RecordType.untagged(
            1, true, ConsumerCodecs::writeMemberSubscription, ConsumerCodecs::readMemberSubscription);

    /** A member's current assignment or epoch changed. */
    public static final RecordType<Reconciled> ASSIGNMENT =
            new RecordType<>(2, true, RecordTypes::writeAssignment, RecordTypes::readAssignment);

    /** A member's target assignment. */
    public static final RecordType<PartitionSet> TARGET =
            RecordType.untagged(3, true, PartitionSetCodec::write, PartitionSetCodec::read);

    /** Completes the target assignment for a group epoch. */
    public static final RecordType<Integer> TARGETS_COMPLETE =
            RecordType.untagged(4, false, ByteWriter::writeVarint, ByteReader::readVarint);

    /** The sorted names of the topics that a regular expression matches. */
    public static final RecordType<List<String>> REGEX = RecordType.untagged(
            5,
            true,
            (out, topics) -> out.writeList(topics, ByteWriter::writeString),
            in -> List.copyOf(in.readList(ByteReader::readString)));

    private RecordTypes() {}

    /** Returns the types that every {@link AssignedGroup} has, followed by those of one group type. */
    public static List<RecordType<?>> sharedAnd(RecordType<?>... own) {
        List<RecordType<?>> types = new ArrayList<>(List.of(EPOCH, SUBSCRIPTION, ASSIGNMENT, TARGET, TARGETS_COMPLETE));
        Collections.addAll(types, own);
        return types;
    }

    private static void writeAssignment(ByteWriter out, Reconciled value) {
        ConsumerCodecs.writeReconciled(out, value);
        out.writeExtension(
                Optional.of(value.history()).filter(gains -> !gains.isEmpty()),
                (field, gains) -> field.writeList(gains, ConsumerCodecs::writeReconciledGain));
    }

    private static Reconciled readAssignment(ByteReader in) {
        Reconciled value = ConsumerCodecs.readReconciled(in);
        return in.readExtension(field -> field.readList(ConsumerCodecs::readReconciledGain))
                .map(value::withHistory)
                .orElse(value);
    }
}
