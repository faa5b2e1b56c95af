package io.braid.broker.peer;

/** A lane is one of the two fetch sessions between a follower and a leader. Each has its own connection. */
public enum ReplicationLane {
    /** The shards for which the follower is in the ISR. Writes wait for this lane. */
    IN_SYNC,
    /** The shards on which the follower is catching up. Reads are throttled and likely to miss the page cache. */
    CATCHING_UP
}
