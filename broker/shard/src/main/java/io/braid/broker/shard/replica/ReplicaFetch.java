package io.braid.broker.shard.replica;

/**
 * A follower's request for the entries of one shard, which also reports its position. Immutable.
 *
 * @param brokerId the follower's id
 * @param brokerEpoch the follower's incarnation; the progress of an earlier one is ignored (KIP-903)
 * @param leaderEpoch the leader epoch in which it follows
 * @param fetchLsn the LSN of the first requested entry
 * @param lastEpoch the leader epoch of the follower's entry before {@code fetchLsn}, -1 if that LSN is 0, or
 *     {@link #CONTINUES}
 * @param ackLsn all entries below this LSN are as durable on the follower as their writes require; at
 *     most {@code fetchLsn}
 * @param maxBytes the maximum size of the entries in the response, which a single entry may exceed; 0 requests only
 *     the state
 */
public record ReplicaFetch(
        int shardId,
        int brokerId,
        long brokerEpoch,
        int leaderEpoch,
        long fetchLsn,
        int lastEpoch,
        long ackLsn,
        int maxBytes) {
    /**
     * A value of {@code lastEpoch} which means that {@code fetchLsn} continues a response from this leader to this
     * follower in this leader epoch, so the logs need no comparison. Pipelined fetches use it, because the follower has
     * not appended the preceding entries yet.
     */
    public static final int CONTINUES = -2;

    public ReplicaFetch {
        if (fetchLsn < 0 || ackLsn < 0 || ackLsn > fetchLsn) {
            throw new IllegalArgumentException("fetchLsn=" + fetchLsn + " ackLsn=" + ackLsn);
        }
    }
}
