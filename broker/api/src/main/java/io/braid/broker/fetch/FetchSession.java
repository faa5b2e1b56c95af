package io.braid.broker.fetch;

import io.braid.protocol.HeapMeter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The partitions that a client fetches on one connection (KIP-227), or the partitions of one sessionless request.
 *
 * <p>A round reads only the ready partitions: those listed in the request, those that may have more data than the last
 * response held, and those that a shard has signaled since. Its cost therefore depends on the partitions with data, not
 * on the size of the subscription.
 *
 * <p>Owned by the connection's event loop, except for {@link #signal}, which shard threads call.
 */
final class FetchSession {
    /** The session id of a sessionless request. */
    static final int NO_SESSION = 0;

    private static final long NOT_WAITING = Long.MAX_VALUE;

    private final int id;
    private final boolean byTopicId;
    private final Executor eventLoop;
    private final Map<FetchKey, FetchPartition> partitions = new LinkedHashMap<>();
    private final ArrayDeque<FetchPartition> ready = new ArrayDeque<>();

    // Shared with shard threads.
    private final Queue<FetchPartition> signalled = new ConcurrentLinkedQueue<>();
    private final AtomicLong newBytes = new AtomicLong();
    private volatile long wakeAtBytes = NOT_WAITING;

    private int epoch;
    private long heapBytes;
    private Runnable waiting;

    /** @param byTopicId whether the session's requests identify topics by id; a session never mixes ids and names */
    FetchSession(int id, boolean byTopicId, Executor eventLoop) {
        this.id = id;
        this.byTopicId = byTopicId;
        this.eventLoop = eventLoop;
    }

    int id() {
        return id;
    }

    boolean byTopicId() {
        return byTopicId;
    }

    /** Returns the epoch that the next request must carry. */
    int nextEpoch() {
        return epoch;
    }

    void advanceEpoch() {
        epoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }

    /** Returns the partition with this key, adding it if necessary, and marks it ready. */
    FetchPartition addOrGet(FetchKey key) {
        int before = partitions.size();
        FetchPartition partition = partitions.computeIfAbsent(key, k -> new FetchPartition(this, k));
        if (partitions.size() > before) {
            heapBytes += HeapMeter.sessionBytes(key.topic());
        }
        markReady(partition);
        return partition;
    }

    /** Removes a partition and returns it, or returns null if the session does not contain it. */
    FetchPartition forget(FetchKey key) {
        FetchPartition removed = partitions.remove(key);
        if (removed != null) {
            heapBytes -= HeapMeter.sessionBytes(key.topic());
            removed.inReadyList(false); // takeReady skips it; removal would take linear time
        }
        return removed;
    }

    /** Returns the estimated heap usage of the session's partitions. */
    long heapBytes() {
        return heapBytes;
    }

    Collection<FetchPartition> partitions() {
        return partitions.values();
    }

    /** Appends a partition to the ready list unless it is already there. */
    void markReady(FetchPartition partition) {
        if (!partition.inReadyList()) {
            partition.inReadyList(true);
            ready.add(partition);
        }
    }

    /** Removes and returns all ready partitions, in the order in which they became ready. */
    List<FetchPartition> takeReady() {
        newBytes.set(0);
        FetchPartition partition;
        while ((partition = signalled.poll()) != null) {
            if (partitions.get(partition.key()) == partition) {
                markReady(partition);
            }
        }
        List<FetchPartition> taken = new ArrayList<>(ready.size());
        for (FetchPartition p : ready) {
            if (p.inReadyList()) {
                p.inReadyList(false);
                taken.add(p);
            }
        }
        ready.clear();
        return taken;
    }

    /** Waits for {@code bytes} of new data; {@code onEnough} runs once on the event loop. */
    void await(long bytes, Runnable onEnough) {
        waiting = onEnough;
        wakeAtBytes = Math.max(1, bytes);
        if (newBytes.get() >= wakeAtBytes) {
            wake();
        }
    }

    void stopWaiting() {
        waiting = null;
        wakeAtBytes = NOT_WAITING;
    }

    /**
     * Reports new data. Called on a shard thread.
     *
     * @param partition null if the partition has already been signaled
     */
    void signal(FetchPartition partition, int bytes) {
        if (partition != null) {
            signalled.add(partition);
        }
        long total = newBytes.addAndGet(bytes);
        long wanted = wakeAtBytes;
        if (total >= wanted && total - bytes < wanted) {
            eventLoop.execute(this::wake);
        }
    }

    private void wake() {
        Runnable run = waiting;
        if (run != null && newBytes.get() >= wakeAtBytes) {
            stopWaiting();
            run.run();
        }
    }
}
