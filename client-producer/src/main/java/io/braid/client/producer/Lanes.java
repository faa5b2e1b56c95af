package io.braid.client.producer;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Holds one lane per destination broker, plus the lane for partitions without a leader. Guarded by the producer's lock.
 */
final class Lanes {
    private static final long OVERDUE_CHECK_NS = 5_000_000;

    private final Int2ObjectHashMap<Lane> lanes = new Int2ObjectHashMap<>();
    private final AccumulatorSettings settings;

    Lanes(AccumulatorSettings settings) {
        this.settings = settings;
    }

    /** Returns the lane for a broker or for {@link Lane#NO_BROKER}, creating it if necessary. */
    Lane to(int broker) {
        Lane lane = lanes.get(broker);
        if (lane == null) {
            lane = new Lane(broker);
            lanes.put(broker, lane);
        }
        return lane;
    }

    /** Returns a snapshot of all lanes. */
    List<Lane> all() {
        return new ArrayList<>(lanes.values());
    }

    /** Returns whether any batch has no known leader. */
    boolean hasLeaderless() {
        Lane leaderless = lanes.get(Lane.NO_BROKER);
        return leaderless != null && leaderless.hasWork();
    }

    /** Removes the lanes of brokers that have left the cluster, unless they have open batches or in-flight requests. */
    void keepOnly(Set<Integer> brokers, RecordSpace space) {
        for (Lane lane : all()) {
            if (lane.broker != Lane.NO_BROKER
                    && !brokers.contains(lane.broker)
                    && lane.requestsInFlight == 0
                    && lane.oldestOpen == null) {
                space.leave(lane);
                lanes.remove(lane.broker);
            }
        }
    }

    /** Returns the nanoseconds until a lane next becomes ready to send, or Long.MAX_VALUE if none will. */
    long nextInNs(long nowNs) {
        long next = Long.MAX_VALUE;
        for (Lane lane : lanes.values()) {
            if (lane.broker == Lane.NO_BROKER || lane.requestsInFlight >= settings.maxRequestsInFlight()) {
                continue;
            }
            if (lane.muted) {
                next = Math.min(next, lane.mutedUntilNs - nowNs);
            } else if (lane.oldestOpen != null) {
                long dueNs = lane.oldestOpen.createdNs + settings.lingerNs() - nowNs;
                // An overdue batch is blocked until a response arrives. Younger batches may not be blocked, so check
                // them periodically.
                next = Math.min(next, dueNs > 0 ? dueNs : Math.max(settings.lingerNs(), OVERDUE_CHECK_NS));
            }
        }
        return next;
    }
}
