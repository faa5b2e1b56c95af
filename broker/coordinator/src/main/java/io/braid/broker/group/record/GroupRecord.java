package io.braid.broker.group.record;

/** A record of {@code __consumer_offsets}, which describes a change to a group. Immutable. */
public sealed interface GroupRecord
        permits OffsetCommitted,
                OffsetRemoved,
                OffsetPending,
                OffsetSettled,
                GroupStarted,
                TopicStarted,
                ClassicGroupChanged,
                ClassicGroupRemoved,
                ConsumerGroupRecord {
    String groupId();
}
