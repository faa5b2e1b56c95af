package io.braid.chaos.cluster;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What each direction between two nodes does with bytes: passes them on, holds them, loses them, or passes them on late. Held
 * bytes come late, in order, when the cut is mended, as those of a connection that outlives a cut do. Thread-safe.
 */
public final class Links {
    /** Whoever is no node, and a node that could not be told. */
    public static final int CLIENTS = 0;

    private record Direction(int from, int to, Lane lane) {}

    private final Map<Direction, Boolean> cut = new HashMap<>();
    private final Map<Direction, Long> delayMs = new HashMap<>();
    private final Set<Direction> silent = new HashSet<>();

    /** What a connection carries. */
    public enum Lane {
        CONTROLLER,
        RAFT,
        BROKER,
        /** The listener of Kafka's protocol. */
        KAFKA
    }

    /** Bytes from one to the other are held from now on, in all lanes. */
    public void cut(int from, int to) {
        for (Lane lane : Lane.values()) {
            cut(from, to, lane);
        }
    }

    public synchronized void cut(int from, int to, Lane lane) {
        cut.put(new Direction(from, to, lane), true);
    }

    /** Bytes from one to the other are lost from now on, in all lanes, and nobody is told. */
    public synchronized void silence(int from, int to) {
        for (Lane lane : Lane.values()) {
            silent.add(new Direction(from, to, lane));
        }
    }

    /** Bytes from one to the other take this much longer. */
    public synchronized void delay(int from, int to, long ms) {
        for (Lane lane : Lane.values()) {
            delayMs.put(new Direction(from, to, lane), ms);
        }
    }

    /** Bytes flow in all directions. */
    public synchronized void mendAll() {
        cut.clear();
        delayMs.clear();
        silent.clear();
        notifyAll();
    }

    /** Bytes flow from one to the other. */
    public synchronized void mend(int from, int to) {
        for (Lane lane : Lane.values()) {
            cut.remove(new Direction(from, to, lane));
            delayMs.remove(new Direction(from, to, lane));
            silent.remove(new Direction(from, to, lane));
        }
        notifyAll();
    }

    /** Whether bytes of this direction are lost. */
    public synchronized boolean isSilent(int from, int to, Lane lane) {
        return silent.contains(new Direction(from, to, lane));
    }

    synchronized boolean isCut(int from, int to, Lane lane) {
        return cut.containsKey(new Direction(from, to, lane));
    }

    /**
     * Waits while the direction is cut, and then as long as its delay says.
     *
     * @return whether what passes now arrives
     */
    boolean pass(int from, int to, Lane lane) throws InterruptedException {
        Direction direction = new Direction(from, to, lane);
        long ms;
        synchronized (this) {
            while (cut.containsKey(direction)) {
                wait();
            }
            if (silent.contains(direction)) {
                return false;
            }
            ms = delayMs.getOrDefault(direction, 0L);
        }
        if (ms > 0) {
            Thread.sleep(ms);
        }
        return true;
    }

    /** Waits until packets arrive in both directions, as whoever opens a connection does. */
    synchronized void awaitBothWays(int from, int to, Lane lane) throws InterruptedException {
        Direction there = new Direction(from, to, lane);
        Direction back = new Direction(to, from, lane);
        while (silent.contains(there) || silent.contains(back)) {
            wait();
        }
    }
}
