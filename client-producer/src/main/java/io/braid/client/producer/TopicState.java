package io.braid.client.producer;

import io.braid.client.routing.TopicRoute;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.Uuid;

/**
 * The producer's state for one topic. The event loop replaces the route, which any thread may read. The other fields
 * are guarded by the producer's lock.
 */
final class TopicState {
    /** The index of an object that only carries the route of a packed topic to an append; see {@link TopicStates}. */
    static final int HANDLE = -1;

    final int index;
    final String name;
    final Sequences sequences = new Sequences();
    boolean packed = true;

    /** Null until the topic is evicted. Called if a thread that found the topic before then appends to it. */
    Consumer<TopicRoute> onLateAppend;

    /** Whether the routing table has lost the topic, so that the route is obsolete. */
    volatile boolean missing;

    private volatile TopicRoute route;
    private Uuid sequencedId;
    private int stickyPartition = -1;
    private int stickyRoom;
    private boolean stickyFull;

    TopicState(int index, TopicRoute route) {
        this.index = index;
        this.name = route.name();
        this.route = route;
        this.sequencedId = route.id();
    }

    /** Records the topic's current id, and returns whether stored sequence numbers belong to an earlier one. */
    boolean updateId(Uuid id) {
        boolean changed = !sequencedId.equals(id);
        sequencedId = id;
        return changed && !sequences.isEmpty();
    }

    TopicRoute route() {
        return route;
    }

    void route(TopicRoute newer) {
        route = newer;
        missing = false;
    }

    /**
     * Returns the sticky partition, which changes after a batch's worth of bytes has been written to it.
     *
     * @param random returns a random number from 0 (inclusive) to its argument (exclusive)
     */
    int sticky(int batchBytes, IntUnaryOperator random) {
        int count = route.partitionCount();
        if (stickyPartition < 0 || stickyPartition >= count || stickyFull) {
            int next = random.applyAsInt(count);
            stickyPartition = next == stickyPartition ? (next + 1) % count : next;
            stickyRoom = batchBytes - BatchWriter.HEADER_BYTES;
            stickyFull = false;
        }
        return stickyPartition;
    }

    /** Accounts for a record that was appended to a partition. */
    void onAppended(int partition, int recordBytes) {
        if (partition == stickyPartition) {
            stickyRoom -= recordBytes;
            stickyFull = stickyRoom < recordBytes; // another record of this size would start a new batch
        }
    }
}
