package io.braid.simulation;

import io.braid.broker.coordinator.CoordinatorTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/** A coordinator's timer whose periodic tasks run on every broker tick. */
final class SimTimer implements CoordinatorTimer {
    private final SimBroker broker;
    private final List<LongConsumer> repeated = new ArrayList<>();

    SimTimer(SimBroker broker) {
        this.broker = broker;
    }

    @Override
    public void every(long ms, LongConsumer task) {
        repeated.add(task);
    }

    void poll(long nowMs) {
        repeated.forEach(task -> task.accept(nowMs));
    }

    @Override
    public Runnable after(long ms, Runnable task) {
        boolean[] over = new boolean[1];
        broker.afterUnless(ms, () -> over[0], task);
        return () -> over[0] = true;
    }

    @Override
    public void close() {
        repeated.clear();
    }
}
