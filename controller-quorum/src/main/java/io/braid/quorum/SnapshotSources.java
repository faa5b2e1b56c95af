package io.braid.quorum;

import io.braid.image.Endpoint;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Assigns snapshot transfers to the brokers that have the metadata, or else to this controller. Each source has a few
 * slots, and each receiver becomes a source, so brokers that start together form a tree. Pure; owned by the controller
 * thread.
 */
final class SnapshotSources {
    static final int SLOTS = 8;

    /** Frees the slot of a receiver that has stopped or switched controllers. A longer transfer still continues. */
    static final long SLOT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);

    /** A broker or this controller. */
    static final class Source {
        private Optional<Endpoint> peer = Optional.empty();
        private long polledNs;
        private int transfers;

        /** Returns empty for this controller. */
        Optional<Endpoint> peer() {
            return peer;
        }
    }

    private record Transfer(Source source, long startedNs) {}

    private final Source controller = new Source();
    private final Map<Integer, Source> brokers = new HashMap<>();
    private final Map<Integer, Transfer> transfers = new HashMap<>();

    /** Records a poll of a registered broker that needs no snapshot. */
    void onCurrent(int brokerId, Endpoint endpoint, long nowNs) {
        release(brokerId);
        Source source = brokers.computeIfAbsent(brokerId, id -> new Source());
        source.peer = Optional.of(endpoint);
        source.polledNs = nowNs;
    }

    /** Returns the source for a broker that needs a snapshot, or empty if all slots are in use. */
    Optional<Source> assign(int brokerId, long nowNs) {
        release(brokerId);
        brokers.remove(brokerId);
        Source source = brokers.values().stream()
                .filter(one -> one.transfers < SLOTS)
                .min(Comparator.comparingInt((Source one) -> one.transfers)
                        .thenComparingLong(one -> nowNs - one.polledNs))
                .orElse(controller);
        if (source.transfers == SLOTS) {
            return Optional.empty();
        }
        source.transfers++;
        transfers.put(brokerId, new Transfer(source, nowNs));
        return Optional.of(source);
    }

    void expire(long nowNs) {
        brokers.values().removeIf(source -> nowNs - source.polledNs > SILENCE_NS);
        for (int receiver : List.copyOf(transfers.keySet())) {
            if (nowNs - transfers.get(receiver).startedNs() > SLOT_TIMEOUT_NS) {
                release(receiver);
            }
        }
    }

    private void release(int receiver) {
        Transfer ended = transfers.remove(receiver);
        if (ended != null) {
            ended.source().transfers--;
        }
    }
}
