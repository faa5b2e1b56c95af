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

    private static final int NETWORK_THREADS = 2;

    final int rack;
    /** By worker, the time at which its queue is empty. */
    private final Map<Worker, Long> freeAtNs = new EnumMap<>(Worker.class);

    /** The CPU time of all workers. */
    long busyNs;

    /** The time at which the send queue is empty. */
    long sendsUntilNs;

    private long receivesUntilNs;
    long sentBytes;
    long sentMessages;

    /** @param rack negative for a machine outside the cluster's racks */
    Host(int rack) {
        this.rack = rack;
    }

    /** Queues a task and returns its completion time. */
    long work(Worker worker, long nowNs, long costNs) {
        long ns = worker == Worker.NETWORK ? costNs / NETWORK_THREADS : costNs;
        busyNs += costNs;
        freeAtNs.put(worker, Math.max(freeAtNs.getOrDefault(worker, 0L), nowNs) + ns);
        return freeAtNs.get(worker);
    }

    /** Queues a message and returns the time at which its last byte is sent. */
    long send(long nowNs, long bytes) {
        sentBytes += bytes + LinkModel.HEADER_BYTES;
        sentMessages++;
        sendsUntilNs = Math.max(sendsUntilNs, nowNs) + LinkModel.wireNs(bytes);
        return sendsUntilNs;
    }

    /** Returns the arrival time of the last byte of a message that starts arriving now. */
    long receive(long nowNs, long bytes) {
        receivesUntilNs = Math.max(receivesUntilNs, nowNs) + LinkModel.wireNs(bytes);
        return receivesUntilNs;
    }
}
