package io.braid.chaos.cluster;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The state of each directed link between two nodes. A link forwards, drops or delays bytes, or it is cut. A cut link
 * holds the bytes back and delivers them in order when it heals, like a TCP connection that survives a network
 * partition. Thread-safe.
 */
public final class Links {
    /** The id for clients and for connections whose owner is unknown. */
    public static final int CLIENTS = 0;

    private record Direction(int from, int to, Lane lane) {}

    private final Set<Direction> cut = new HashSet<>();
    private final Map<Direction, Long> delayMs = new HashMap<>();
    private final Set<Direction> silent = new HashSet<>();

    /** The kind of traffic on a connection, named after the listener that accepts it. */
    public enum Lane {
        CONTROLLER,
        RAFT,
        BROKER,
        /** The Kafka protocol listener. */
        KAFKA
    }

    /** Holds back all bytes in this direction, in all lanes, until the link heals. */
    public synchronized void cut(int from, int to) {
        cut.addAll(allLanes(from, to));
    }

    public synchronized void cut(int from, int to, Lane lane) {
        cut.add(new Direction(from, to, lane));
    }

    /** Silently drops all bytes in this direction, in all lanes. */
    public synchronized void silence(int from, int to) {
        silent.addAll(allLanes(from, to));
    }

    /** Adds latency in this direction. */
    public synchronized void delay(int from, int to, long ms) {
        allLanes(from, to).forEach(direction -> delayMs.put(direction, ms));
    }

    /** Restores all links. */
    public synchronized void healAll() {
        cut.clear();
        delayMs.clear();
        silent.clear();
        notifyAll();
    }

    /** Restores this direction. */
    public synchronized void heal(int from, int to) {
        List.of(cut, delayMs.keySet(), silent).forEach(faulty -> faulty.removeAll(allLanes(from, to)));
        notifyAll();
    }

    private static List<Direction> allLanes(int from, int to) {
        return Arrays.stream(Lane.values())
                .map(lane -> new Direction(from, to, lane))
                .toList();
    }

    /** Whether bytes in this direction are dropped. */
    public synchronized boolean isSilent(int from, int to, Lane lane) {
        return silent.contains(new Direction(from, to, lane));
    }

    /**
     * Blocks while the direction is cut, then for its delay.
     *
     * @return false if the bytes are dropped
     */
    boolean pass(int from, int to, Lane lane) throws InterruptedException {
        Direction direction = new Direction(from, to, lane);
        long ms;
        synchronized (this) {
            while (cut.contains(direction)) {
                wait();
            }
            if (isSilent(from, to, lane)) {
                return false;
            }
            ms = delayMs.getOrDefault(direction, 0L);
        }
        if (ms > 0) {
            Thread.sleep(ms);
        }
        return true;
    }

    /** Blocks until neither direction drops packets, as a TCP handshake does. */
    synchronized void awaitBothWays(int from, int to, Lane lane) throws InterruptedException {
        while (isSilent(from, to, lane) || isSilent(to, from, lane)) {
            wait();
        }
    }
}
