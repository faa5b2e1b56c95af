package io.braid.perf.fleet;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.FixedSchedule;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Writes to random partitions at a fixed rate, and measures each write from the time when it was due. Like a producer
 * that batches, a load that has fallen behind combines its overdue writes. Owned by one thread; blocks.
 *
 * @param perWrite the number of records that are due together
 */
record RandomLoad(FleetWriter writer, int rate, int perWrite) {
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The measurements of one run.
     *
     * @param worstP99Ms the highest p99 latency of any 10-second window
     */
    record Result(long records, double seconds, double worstP99Ms, LatencyRecorder latencies) {
        void putInto(ResultLine line) {
            line.putRate(records, seconds).put("worstP99Ms", worstP99Ms);
            latencies.putInto(line, "");
        }
    }

    /** Writes until the time has passed, even if the brokers did not sustain the rate. */
    Result run(long durationMs) throws InterruptedException {
        long durationNs = TimeUnit.MILLISECONDS.toNanos(durationMs);
        long windows = Math.max(1, durationNs / WINDOW_NS);
        LatencyRecorder all = new LatencyRecorder();
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
        double worstP99Ms = 0;
        long sent = 0;
        for (long window = 1; window <= windows; window++) {
            long endNs = schedule.startNs() + durationNs / windows * window;
            LatencyRecorder latencies = new LatencyRecorder();
            while (schedule.dueNs(sent) - endNs < 0 && System.nanoTime() - endNs < 0) {
                sent = writeDue(schedule, sent, latencies, all);
            }
            if (latencies.count() > 0) {
                worstP99Ms = Math.max(worstP99Ms, latencies.percentileMs(99));
            }
        }
        TimeUnit.NANOSECONDS.sleep(schedule.startNs() + durationNs - System.nanoTime());
        return new Result(sent, (System.nanoTime() - schedule.startNs()) / 1e9, worstP99Ms, all);
    }

    /** Writes at least once, and then until the condition holds. */
    void runUntil(BooleanSupplier done, LatencyRecorder latencies) throws InterruptedException {
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
        long sent = 0;
        do {
            sent = writeDue(schedule, sent, latencies);
        } while (!done.getAsBoolean());
    }

    /** Performs the next write, and returns the new number of sent records. */
    private long writeDue(FixedSchedule schedule, long sent, LatencyRecorder... recorders) throws InterruptedException {
        int count = awaitDue(schedule, sent);
        writer.writeAtRandom(count);
        long acknowledgedNs = System.nanoTime();
        for (long number = sent; number < sent + count; number += perWrite) {
            for (LatencyRecorder recorder : recorders) {
                recorder.record(acknowledgedNs - schedule.dueNs(number));
            }
        }
        return sent + count;
    }

    /** Waits for the next write, and returns the number of records that are due. */
    private int awaitDue(FixedSchedule schedule, long sent) {
        schedule.await(sent);
        int count = perWrite;
        while (count + perWrite <= writer.maxRecords() && schedule.dueNs(sent + count) - System.nanoTime() <= 0) {
            count += perWrite;
        }
        return count;
    }
}
