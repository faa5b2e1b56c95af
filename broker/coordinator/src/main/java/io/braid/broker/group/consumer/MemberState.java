package io.braid.broker.group.consumer;

/** The reconciliation state of a member (KIP-848, "member state machine"). */
public enum MemberState {
    /** The member owns the target assignment of its epoch. */
    STABLE,
    /** The member must revoke partitions and has not acknowledged it yet. Its epoch does not advance. */
    UNREVOKED_PARTITIONS,
    /** The member has reached the target epoch and waits for other members to release partitions. */
    UNRELEASED_PARTITIONS
}
