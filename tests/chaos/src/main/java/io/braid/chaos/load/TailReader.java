package io.braid.chaos.load;

import io.braid.perf.measure.load.LoadConsumer;

/** Tails partitions with one consumer. It does not restart, so a reader that an error has ended fails to reach the end. */
abstract class TailReader extends Workload {
    final LoadConsumer consumer;
    final ReaderSteps steps;

    TailReader(Clients clients, String name, LoadConsumer consumer, long seed) {
        super(clients, name, seed);
        this.consumer = consumer;
        this.steps = new ReaderSteps(history, name, consumer);
    }

    /** Returns the next offset to read, or -1 if nothing was read from the partition. Thread-safe. */
    long nextOffset(int partition) {
        return steps.nextOffset(partition);
    }

    @Override
    void onError(RuntimeException error) {
        endWith(error);
    }
}
