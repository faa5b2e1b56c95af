package io.braid.broker.peer;

/** One of the two sessions between a follower and a leader, each of which has its own connection. */
public enum ReplicationLane {
    /** The shards for which the follower is in the ISR. Writes wait for this lane. */
    IN_SYNC,
    /** The shards on which the follower is catching up. Reads are expected to be cold and are throttled. */
    CATCHING_UP
}
