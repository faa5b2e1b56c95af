package io.braid.broker.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;

/** Metrics for the metadata commands that this node submits to the quorum. */
public final class CommandMetrics {

    private final Timer latency;
    private final Counter failures;

    CommandMetrics(Meters meters) {
        latency = meters.timer(Metric.COMMAND_SECONDS);
        failures = meters.counter(Metric.COMMAND_FAILURES);
    }

    /** Records an applied command, regardless of its result. */
    public void onApplied(long nanos) {
        latency.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Records a command with an unknown outcome: there was no leader, it timed out, or the connection closed. */
    public void onFailed() {
        failures.increment();
    }
}
