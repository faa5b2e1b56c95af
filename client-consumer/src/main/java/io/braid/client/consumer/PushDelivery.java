package io.braid.client.consumer;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Delivers records to a handler. The periodic work that {@code poll} would otherwise do runs on the event loop.
 * Thread-safe, but may be started and stopped only once.
 */
final class PushDelivery<K, V> {
    private static final long PERIOD_NS = 1_000_000_000;

    private final ConsumerParts parts;
    private final HandlerPool<K, V> pool;
    private volatile ScheduledFuture<?> periodicTask; // null if there is no periodic work

    PushDelivery(
            ConsumerParts parts,
            Deserializer<K> keys,
            Deserializer<V> values,
            Interceptors<K, V> interceptors,
            RecordHandler<K, V> handler,
            HandlerOptions options) {
        this.parts = parts;
        this.pool = new HandlerPool<>(surroundings(parts), keys, values, handler, options, interceptors::onConsume);
    }

    private static HandlerPool.Dependencies surroundings(ConsumerParts parts) {
        return new HandlerPool.Dependencies(
                parts.shared,
                parts.config,
                parts.tasks,
                parts.cluster.eventLoop(),
                parts.metrics,
                parts::wakeLoop,
                parts.rebalances::checkIdle,
                parts::takeFailure);
    }

    void start() {
        pool.start();
        if (parts.member.isPresent()) {
            long everyNs = Math.min(parts.config.autoCommitInterval().toNanos(), PERIOD_NS);
            periodicTask = parts.cluster
                    .eventLoop()
                    .scheduleWithFixedDelay(this::runPeriodicWork, everyNs, everyNs, TimeUnit.NANOSECONDS);
        }
    }

    private void runPeriodicWork() {
        if (parts.closed()) {
            return;
        }
        parts.alive(System.nanoTime());
        if (parts.rebalances.failure() != null) {
            parts.shared.signal();
        }
    }

    /** Returns whether the thread is a handler thread. */
    boolean contains(Thread thread) {
        return pool.contains(thread);
    }

    /** Stops the handlers; see {@link HandlerPool#stop}. */
    boolean stop(long limitNs) throws InterruptedException {
        return pool.stop(limitNs);
    }

    /** Cancels the periodic work. */
    void end() {
        if (periodicTask != null) {
            periodicTask.cancel(false);
        }
    }
}
