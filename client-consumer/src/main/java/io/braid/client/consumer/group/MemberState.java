package io.braid.client.consumer.group;

/** The state of a member, as exposed to metrics and tests. */
public enum MemberState {
    /** The member is not in the group, because it has no subscription or has not been started. */
    OUTSIDE,
    /** The member is joining the group or its next generation. */
    JOINING,
    /** The member is waiting for the listener to finish revoking partitions. */
    REVOKING,
    /** The member owns the partitions that were assigned to it. */
    STABLE,
    /** The member left the group because the application stopped polling, and rejoins on the next poll. */
    STALE,
    /** The member is leaving the group. */
    LEAVING,
    /** The member has left permanently or has failed. */
    ENDED
}
