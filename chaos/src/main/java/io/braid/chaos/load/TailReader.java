package io.braid.chaos.load;

/** A reader that tails partitions on a dedicated thread. */
interface TailReader extends Runnable {

    /** The process name in the history. */
    String name();

    /** Requests a stop. Thread-safe. */
    void stop();

    /** Returns the next offset to read, or -1 if nothing was read from the partition. Thread-safe. */
    long nextOffset(int partition);
}
