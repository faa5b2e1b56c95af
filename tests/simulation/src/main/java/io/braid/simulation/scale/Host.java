package io.braid.simulation.scale;

import java.util.EnumMap;
import java.util.Map;

/**
 * A modeled machine whose network card and threads each process their work sequentially. Times are in nanoseconds.
 * Mutable; owned by its {@link Fabric}.
 */
final class Host {
    /** The threads of a machine. */
    enum Worker {
        /** A controller's Raft state machine. */
        RAFT,
        /** The metadata thread: a controller's thread, a broker's session or a client's event loop. */
        METADATA,
        /** Two network threads, modeled as one thread of twice the speed. */
        NETWORK
    }

    /** The load of one worker. */
    private static final class Lane {
        long freeAtNs;
        long busyNs;
    }

    private static final int NETWORK_THREADS = 2;

    private final int rack;
    private final Map<Worker, Lane> lanes = new EnumMap<>(Worker.class);
    private long sendsUntilNs;
    private long receivesUntilNs;
    private long sentBytes;
    private long sentMessages;

    /** @param rack negative for a machine outside the cluster's racks */
    Host(int rack) {
        this.rack = rack;
        for (Worker worker : Worker.values()) {
            lanes.put(worker, new Lane());
        }
    }

    int rack() {
        return rack;
    }

    /** Queues a task and returns its completion time. */
    long work(Worker worker, long nowNs, long costNs) {
        long ns = worker == Worker.NETWORK ? costNs / NETWORK_THREADS : costNs;
        Lane lane = lanes.get(worker);
        lane.busyNs += costNs;
        lane.freeAtNs = Math.max(lane.freeAtNs, nowNs) + ns;
        return lane.freeAtNs;
    }

    /** Queues a message and returns the time at which its last byte is sent. */
    long send(long nowNs, long bytes, LinkModel links) {
        sentBytes += bytes + LinkModel.HEADER_BYTES;
        sentMessages++;
        sendsUntilNs = Math.max(sendsUntilNs, nowNs) + links.wireNs(bytes);
        return sendsUntilNs;
    }

    /** Returns the arrival time of the last byte of a message that starts arriving now. */
    long receive(long nowNs, long bytes, LinkModel links) {
        receivesUntilNs = Math.max(receivesUntilNs, nowNs) + links.wireNs(bytes);
        return receivesUntilNs;
    }

    long busyNs(Worker worker) {
        return lanes.get(worker).busyNs;
    }

    long sentBytes() {
        return sentBytes;
    }

    long sentMessages() {
        return sentMessages;
    }

    /** Returns the time at which the send queue is empty. */
    long sendsUntilNs() {
        return sendsUntilNs;
    }
}
