package io.braid.perf.measure;

/**
 * Measures how late a thread wakes that only sleeps. No request can have a lower tail latency at the same time, so this
 * separates the machine's stalls from a broker's. Owned by one thread.
 */
public final class TimerDelays implements AutoCloseable {
    private static final int WAKEUPS_PER_SECOND = 200;

    private final LatencyRecorder delays = new LatencyRecorder();
    private volatile boolean closed;

    /** Starts measuring. */
    public TimerDelays() {
        Thread thread = new Thread(this::run, "timer-delays");
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), WAKEUPS_PER_SECOND);
        for (long number = 0; !closed; number++) {
            schedule.await(number);
            delays.record(System.nanoTime() - schedule.dueNs(number));
        }
    }

    public double p99Ms() {
        return delays.percentileMs(99);
    }

    @Override
    public void close() {
        closed = true;
    }
}
