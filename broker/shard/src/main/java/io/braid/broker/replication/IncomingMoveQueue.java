package io.braid.broker.replication;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits how many of the shards that are moving to this broker are copied concurrently, and queues the rest. Without a
 * limit, all moves of a large plan would be in flight until the last one finishes, and the leaders would read all those
 * shards from disk. Does no I/O; owned by the thread that applies metadata images.
 */
final class IncomingMoveQueue {
    /** A queued shard and the leader to follow when its copy starts. */
    record Waiting(int shardId, int leaderId, int leaderEpoch) {}

    private final Set<Integer> copied = new HashSet<>();
    private final Map<Integer, Waiting> waiting = new LinkedHashMap<>();
    private int limit;

    /**
     * Creates an empty queue.
     *
     * @param limit the maximum number of concurrent copies
     */
    IncomingMoveQueue(int limit) {
        this.limit = limit;
    }

    /** Changes the limit for new copies. Copies in flight continue. */
    void limit(int limit) {
        this.limit = limit;
    }

    /** Returns whether an incoming shard may be copied now. If not, the shard is queued. */
    boolean enter(Waiting shard) {
        if (copied.contains(shard.shardId()) || copied.size() < limit) {
            waiting.remove(shard.shardId());
            copied.add(shard.shardId());
            return true;
        }
        waiting.put(shard.shardId(), shard);
        return false;
    }

    /** Removes a shard whose move has completed or was canceled. */
    void leave(int shardId) {
        copied.remove(shardId);
        waiting.remove(shardId);
    }

    /** Dequeues the shards that may start now, in arrival order, and counts them as in flight. */
    List<Waiting> next() {
        List<Waiting> next = new ArrayList<>();
        var queue = waiting.values().iterator();
        while (copied.size() < limit && queue.hasNext()) {
            Waiting shard = queue.next();
            queue.remove();
            copied.add(shard.shardId());
            next.add(shard);
        }
        return next;
    }
}
