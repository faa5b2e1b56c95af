package io.braid.broker.fetch;

import io.braid.broker.handler.DataSignal;
import io.braid.broker.shard.replica.TopicInterest;
import io.braid.image.TopicImage;
import io.braid.image.placement.Placements;
import io.braid.protocol.fetch.FetchKey;
import java.util.Queue;
import org.agrona.collections.IntArrayQueue;
import org.agrona.collections.IntHashSet;
import org.apache.kafka.common.Uuid;

/**
 * The partitions of one topic that a large session stores without an object for each. The topic is their interest in
 * the shards, whether or not they currently have a {@link FetchPartition}, so packing and unpacking involve no shard.
 * None of them has been moved, so the placement formula gives their shards.
 *
 * <p>Owned by the connection's event loop. Shard threads call the methods of {@link TopicInterest}.
 */
final class PackedTopic implements TopicInterest {
    /** The heap usage of a partition, including the registration with its shard. */
    static final int PARTITION_BYTES = 48;

    private static final int TOPIC_BYTES = 640;
    private static final int SHARD_BYTES = 192;

    private final FetchSession session;
    private final Queue<PackedTopic> signaledTopics;
    private final FetchKey key;
    private final Uuid id;
    private final PackedPositions positions = new PackedPositions();
    private final IntHashSet shards = new IntHashSet();
    private Placements placements;

    /** The partitions that wait to be unpacked and read, or null. It may also have partitions that were removed. */
    private IntArrayQueue queue;

    private IntHashSet signaled; // guarded by this; null if empty

    /** @param signaledTopics receives this topic on the first signal after {@link #takeSignaled} */
    PackedTopic(FetchSession session, Queue<PackedTopic> signaledTopics, FetchKey key, Uuid id) {
        this.session = session;
        this.signaledTopics = signaledTopics;
        this.key = key;
        this.id = id;
    }

    Uuid id() {
        return id;
    }

    FetchKey key(int partition) {
        return key.withPartition(partition);
    }

    int shardOf(int partition) {
        return placements.shardOf(partition);
    }

    PackedPositions positions() {
        return positions;
    }

    void add(int partition, TopicImage topic) {
        placements = topic.placements();
        positions.add(partition);
        shards.add(shardOf(partition));
    }

    long heapBytes() {
        long fixed =
                (long) shards.size() * SHARD_BYTES + TOPIC_BYTES + key.topic().length();
        return positions.size() == 0 ? 0 : fixed + (long) positions.size() * PARTITION_BYTES;
    }

    FetchPartition unpack(FetchKey partitionKey) {
        FetchPartition p = new FetchPartition(session, partitionKey);
        positions.restore(p);
        p.registerThrough(this);
        return p;
    }

    boolean hasQueued() {
        return queue != null;
    }

    /** Queues a partition unless it is missing or already queued. */
    void enqueue(int partition) {
        if (positions.setQueued(partition, true)) {
            queue = queue == null ? new IntArrayQueue() : queue;
            queue.addInt(partition);
        }
    }

    /** Removes the first queued partition and returns its key, or null if it has left this topic. */
    FetchKey dequeue() {
        int partition = queue.pollInt();
        if (queue.isEmpty()) {
            queue = null;
        }
        return positions.setQueued(partition, false) ? key(partition) : null;
    }

    /** Drops the removed partitions from the queue if they are the majority, which bounds its length. */
    void compactQueue() {
        if (queue != null && queue.size() > 2 * positions.size() + 1) {
            IntArrayQueue live = new IntArrayQueue();
            int first = queue.pollInt(); // stays in any case, because the session expects a queue
            queue.forEachInt(partition -> {
                if (positions.setQueued(partition, false)) {
                    live.addInt(partition);
                }
            });
            queue = new IntArrayQueue();
            queue.addInt(first);
            live.forEachInt(this::enqueue);
        }
    }

    synchronized IntHashSet takeSignaled() {
        IntHashSet taken = signaled;
        signaled = null;
        return taken;
    }

    @Override
    public synchronized void onPartition(int partition) {
        if (signaled == null) {
            signaled = new IntHashSet();
            signaledTopics.add(this);
        }
        signaled.add(partition);
    }

    @Override
    public void onData(int bytes) {
        session.signal(null, bytes);
    }

    @Override
    public void onChange() {
        onData(DataSignal.WAKE_IMMEDIATELY);
    }
}
