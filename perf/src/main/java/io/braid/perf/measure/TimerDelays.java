package io.braid.perf.measure;

/**
 * Measures how late a thread wakes that only sleeps. No request can have a lower tail latency at the same time, so this
 * separates the machine's stalls from a broker's. Owned by one thread.
 */
public final class TimerDelays implements AutoCloseable {
    private static final int WAKEUPS_PER_SECOND = 200;

    private final LatencyRecorder delays = new LatencyRecorder();
    private final Driver driver = new Driver();

    /** Starts measuring. */
    public TimerDelays() {
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), WAKEUPS_PER_SECOND);
        driver.repeat("timer-delays", number -> {
            long dueNs = schedule.await(number);
            delays.record(System.nanoTime() - dueNs);
        });
    }

    public double p99Ms() {
        return delays.percentileMs(99);
    }

    @Override
    public void close() {
        driver.stop();
    }
}
