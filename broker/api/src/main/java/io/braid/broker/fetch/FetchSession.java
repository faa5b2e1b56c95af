package io.braid.broker.fetch;

import io.braid.broker.handler.DataSignal;
import io.braid.image.TopicImage;
import io.braid.protocol.HeapMeter;
import io.braid.protocol.fetch.FetchKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * The partitions that a client fetches on one connection (KIP-227), or the partitions of one sessionless request.
 *
 * <p>A round reads only the ready partitions: those listed in the request, those that may have more data than the last
 * response held, and those that a shard has signaled since. Its cost therefore depends on the partitions with data, not
 * on the size of the subscription.
 *
 * <p>A large session keeps {@link FetchPartition}s only for its busy partitions, and packs the others after each round
 * ({@link PackedTopic}). A round unpacks a limited number, so that neither a lagging client nor a leader change
 * multiplies the session's memory.
 *
 * <p>Owned by the connection's event loop, except for {@link #signal}, which shard threads call.
 */
final class FetchSession {
    /** The session id of a sessionless request. */
    static final int NO_SESSION = 0;

    /** A session with up to this many partitions does not start to pack them. */
    private static final int SMALL_SESSION = 1024;

    /** A round unpacks one in this many partitions, or as many as a small session has. */
    private static final int UNPACKED_RATIO = 16;

    private static final Comparator<FetchPartition> SERVED_LAST = Comparator.comparing(FetchPartition::served);

    private final int id;
    private final boolean byTopicId;
    private final Executor eventLoop;
    private final PackedTopics packed = new PackedTopics(this);
    private final Consumer<FetchKey> onSignaled = this::onSignaled;
    private Map<FetchKey, FetchPartition> unpacked = new LinkedHashMap<>();
    private ArrayDeque<FetchPartition> ready = new ArrayDeque<>();

    /** The unpacked partitions that belong to a packed topic, or did so during this round. */
    private List<FetchPartition> toPack = new ArrayList<>();

    /** The partitions of the latest pass, which hold snapshots. */
    private List<FetchPartition> taken = List.of();

    // Shared with shard threads.
    private final Queue<FetchPartition> signalled = new ConcurrentLinkedQueue<>();
    private final DataSignal newData;

    private int epoch;
    private int size;
    private int peakUnpacked;
    private int dequeuedInRound;
    private long unpackedBytes;

    /** @param byTopicId whether the session's requests identify topics by id; a session never mixes ids and names */
    FetchSession(int id, boolean byTopicId, Executor eventLoop) {
        this.id = id;
        this.byTopicId = byTopicId;
        this.eventLoop = eventLoop;
        this.newData = new DataSignal(eventLoop);
    }

    int id() {
        return id;
    }

    Executor eventLoop() {
        return eventLoop;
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
        FetchPartition partition = get(key);
        if (partition == null) {
            partition = new FetchPartition(this, key);
            put(partition);
            size++;
        }
        markReady(partition);
        return partition;
    }

    /** Returns a partition, which it unpacks if necessary, or null. */
    private FetchPartition get(FetchKey key) {
        FetchPartition partition = unpacked.get(key);
        PackedTopic topic = partition == null ? packed.find(key) : null;
        if (topic != null) {
            partition = topic.unpack(key);
            put(partition);
            toPack.add(partition);
        }
        return partition;
    }

    private void put(FetchPartition partition) {
        unpacked.put(partition.key(), partition);
        unpackedBytes += HeapMeter.sessionBytes(partition.key().topic());
        peakUnpacked = Math.max(peakUnpacked, unpacked.size());
    }

    private void drop(FetchPartition partition) {
        unpacked.remove(partition.key());
        unpackedBytes -= HeapMeter.sessionBytes(partition.key().topic());
        partition.inReadyList(false); // takeReady skips it; removal would take linear time
    }

    private boolean isCurrent(FetchPartition partition) {
        return unpacked.get(partition.key()) == partition;
    }

    /** Removes a partition, if the session contains it. */
    void forget(FetchKey key, InterestRemovals removals) {
        FetchPartition partition = get(key);
        if (partition != null) {
            unregister(partition, removals);
            drop(partition);
            size--;
        }
    }

    /** Ends a partition's registration, and with it the membership in a packed topic. */
    void unregister(FetchPartition partition, InterestRemovals removals) {
        removals.add(partition);
        if (partition.packedTopic() != null) {
            packed.remove(partition.packedTopic(), partition.key().partition());
            partition.leavePackedTopic();
        }
    }

    /** Adds a partition to its packed topic if that saves memory. Call before a pass takes its snapshot. */
    void preparePacking(FetchPartition partition, TopicImage image, InterestRemovals removals) {
        if (id != NO_SESSION && size > SMALL_SESSION && partition.packedTopic() == null) {
            PackedTopic topic = packed.add(partition.key(), image);
            if (topic != null) {
                removals.add(partition);
                partition.registerThrough(topic);
                toPack.add(partition);
            }
        }
    }

    int size() {
        return size;
    }

    /** Returns the estimated heap usage of the session's partitions and their registrations. */
    long heapBytes() {
        return unpackedBytes + packed.heapBytes();
    }

    Collection<FetchPartition> unpacked() {
        return unpacked.values();
    }

    Collection<PackedTopic> packedTopics() {
        return packed.all();
    }

    /** Appends a partition to the ready list unless it is already there. */
    void markReady(FetchPartition partition) {
        if (!partition.inReadyList()) {
            partition.inReadyList(true);
            ready.add(partition);
        }
    }

    /** Starts a pass: removes and returns the ready partitions, in the order in which they became ready. */
    List<FetchPartition> takeReady() {
        newData.reset();
        drainSignals();
        boolean hadBacklog = packed.hasBacklog();
        FetchKey next;
        while (dequeuedInRound < unpackLimit() && (next = packed.dequeue()) != null) {
            markReady(get(next));
            dequeuedInRound++;
        }
        taken.forEach(FetchPartition::dropSnapshot);
        taken = new ArrayList<>(ready.size());
        for (FetchPartition p : ready) {
            if (p.inReadyList()) {
                p.inReadyList(false);
                taken.add(p);
            }
        }
        ready.clear();
        if (hadBacklog) {
            taken.sort(SERVED_LAST); // otherwise busy partitions could fill every response
        }
        return taken;
    }

    /** Starts a pass over all partitions. Only for the first round, before which none is packed. */
    List<FetchPartition> takeAll() {
        takeReady();
        taken = new ArrayList<>(unpacked.values());
        return taken;
    }

    /** Returns whether ready partitions must wait for the next round. */
    boolean hasBacklog() {
        return packed.hasBacklog();
    }

    private int unpackLimit() {
        return Math.max(SMALL_SESSION, size / UNPACKED_RATIO);
    }

    private void drainSignals() {
        FetchPartition partition;
        while ((partition = signalled.poll()) != null) {
            if (isCurrent(partition)) {
                markReady(partition);
            }
        }
        packed.drainSignals(onSignaled);
    }

    private void onSignaled(FetchKey key) {
        FetchPartition partition = unpacked.get(key);
        if (partition == null) {
            packed.enqueue(key);
        } else {
            markReady(partition);
        }
    }

    /** Releases the memory of a round whose response has been built. */
    void endRound() {
        taken.forEach(FetchPartition::dropSnapshot);
        taken = List.of();
        dequeuedInRound = 0;
        if (!toPack.isEmpty()) {
            drainSignals(); // a signal that names a FetchPartition would be lost after packing
            packIdle();
            packExcessReady();
        }
        if (peakUnpacked > 4 * unpacked.size() + 64) { // these collections never shrink by themselves
            unpacked = new LinkedHashMap<>(unpacked);
            ready = new ArrayDeque<>(ready);
            peakUnpacked = unpacked.size();
        }
    }

    private void packIdle() {
        for (FetchPartition p : toPack) {
            if (p.packedTopic() != null && isCurrent(p)) {
                p.packedTopic().positions().trim();
                if (!p.inReadyList()) {
                    pack(p);
                }
            }
        }
    }

    /** Keeps the first ready partitions for the next round, and moves the others to the backlog. */
    private void packExcessReady() {
        toPack = new ArrayList<>();
        for (FetchPartition p : ready) {
            if (p.inReadyList() && p.packedTopic() != null) {
                if (p.isPackable() && (p.error() != Errors.NONE || toPack.size() >= unpackLimit())) {
                    pack(p);
                    packed.enqueue(p.key());
                } else {
                    toPack.add(p);
                }
            }
        }
        ready.removeIf(p -> !p.inReadyList());
    }

    private void pack(FetchPartition partition) {
        partition.packedTopic().positions().store(partition);
        drop(partition);
    }

    DataSignal newData() {
        return newData;
    }

    /**
     * Reports new data. Called on a shard thread.
     *
     * @param partition null if the partition has already been signaled, or if its packed topic records the signal
     */
    void signal(FetchPartition partition, int bytes) {
        if (partition != null) {
            signalled.add(partition);
        }
        newData.add(bytes);
    }
}
