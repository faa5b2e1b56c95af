package io.braid.broker.replication;

import io.braid.broker.peer.ReplicaFetchRequest.Position;
import io.braid.broker.shard.ReplicaInterest;
import io.braid.broker.shard.replica.ReplicaFetch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** One shard in a {@link LeaderSession}, with the position up to which entries have been sent. Owned by the session. */
final class ServedShard {
    /** Marks an unknown commit LSN. */
    static final long NONE = -1;

    final int shardId;
    final ReplicaInterest interest;
    int attempt = -1;
    int leaderEpoch;
    long nextLsn;
    int lastEpoch;
    long ackLsn;

    /** The commit LSN last sent to the follower. {@code commitLsn} is the latest one that the session knows. */
    volatile long sentCommitLsn = NONE; // read by the shard thread

    long commitLsn = NONE;

    /** The start LSN of the leader's log when it was last read. */
    long startLsn;

    /** Whether the shard is in the session's queue of shards to read. */
    boolean queued;

    /** Whether a fetch is waiting at the shard or its result is in flight. */
    boolean reading;

    /** The id of that fetch. Results of earlier fetches are discarded. */
    int readId;

    /** Whether the follower has acknowledged entries that the shard does not know about yet. */
    boolean ackPending;

    /** Whether an error or a divergence was sent. Nothing more is sent until the follower resets its position. */
    boolean stopped;

    /** Whether the last read returned over half its limit, so the follower is lagging and reads may go to disk. */
    boolean lagging;

    boolean forgotten;

    private final AtomicBoolean commitSignalled = new AtomicBoolean();
    private volatile Commit newest = new Commit(NONE, NONE);

    private record Commit(long leaderEpoch, long lsn) {}

    /**
     * Creates the state of a shard.
     *
     * @param onCommit called on the shard thread when the commit LSN passes the one that the follower knows, and
     *     not again until {@link #takeCommit}
     */
    ServedShard(int shardId, Consumer<ServedShard> onCommit) {
        this.shardId = shardId;
        this.interest = (shard, epoch, lsn) -> {
            if (lsn > sentCommitLsn) {
                newest = new Commit(epoch, lsn);
                if (commitSignalled.compareAndSet(false, true)) {
                    onCommit.accept(this);
                }
            }
        };
    }

    /** Adopts the last signaled commit LSN and re-enables the signal. */
    void takeCommit() {
        commitSignalled.set(false);
        Commit taken = newest;
        if (taken.leaderEpoch() == leaderEpoch) {
            commitLsn = Math.max(commitLsn, taken.lsn());
        }
    }

    /** Applies a position from the follower and returns whether it starts a new attempt. */
    boolean update(Position position) {
        boolean again = position.attempt() != attempt || position.leaderEpoch() != leaderEpoch;
        if (again) {
            attempt = position.attempt();
            leaderEpoch = position.leaderEpoch();
            nextLsn = position.fetchLsn();
            lastEpoch = position.lastEpoch();
            sentCommitLsn = NONE;
            commitLsn = NONE;
            stopped = false;
            lagging = true;
            reading = false;
        }
        ackLsn = position.ackLsn();
        ackPending = true;
        return again;
    }

    /** Records that the entries up to {@code endLsn} are in flight to the follower. */
    void sentTo(long endLsn) {
        nextLsn = endLsn;
        lastEpoch = ReplicaFetch.CONTINUES;
    }

    ReplicaFetch fetch(int brokerId, long brokerEpoch, int maxBytes) {
        return new ReplicaFetch(
                shardId, brokerId, brokerEpoch, leaderEpoch, nextLsn, lastEpoch, Math.min(ackLsn, nextLsn), maxBytes);
    }
}
