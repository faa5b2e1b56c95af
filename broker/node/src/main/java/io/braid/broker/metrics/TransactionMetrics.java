package io.braid.broker.metrics;

import io.braid.broker.transaction.coordinator.TransactionEvents;
import io.micrometer.core.instrument.Counter;
import java.util.concurrent.atomic.AtomicLong;

/** Metrics for the transactions that this broker coordinates. Thread-safe. */
public final class TransactionMetrics implements TransactionEvents {
    private static final long MS_PER_SECOND = 1000;

    private final Counter timeouts;
    private final AtomicLong oldestMs = new AtomicLong();

    TransactionMetrics(Meters meters) {
        timeouts = meters.counter(Metric.TRANSACTION_TIMEOUTS);
        meters.gauge(Metric.TRANSACTION_AGE, () -> oldestMs.get() / MS_PER_SECOND);
    }

    @Override
    public void timedOut() {
        timeouts.increment();
    }

    @Override
    public void oldest(long ageMs) {
        oldestMs.set(ageMs);
    }

    @Override
    public void loaded(long records, long millis) {}
}
