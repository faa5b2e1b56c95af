package io.braid.perf.load;

import io.braid.perf.measure.Feed;
import io.braid.perf.measure.FixedSchedule;
import io.braid.perf.measure.SendLatencies;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Sends at a fixed rate in consecutive phases, recording latencies per phase. Owned by the sending thread. */
final class SteadyFeed {
    private static final int CHECKS_PER_SECOND = 20;

    private final Feed feed;
    private final int recordsPerSecond;

    SteadyFeed(Feed feed, int recordsPerSecond) {
        this.feed = feed;
        this.recordsPerSecond = recordsPerSecond;
    }

    /** Sends for the given time. */
    SendLatencies during(int seconds) {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return until(() -> System.nanoTime() - endNs >= 0);
    }

    /**
     * Sends at least a few records, then continues until the condition holds. Checks the condition several times per
     * second.
     */
    SendLatencies until(BooleanSupplier over) {
        SendLatencies times = new SendLatencies();
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), recordsPerSecond);
        int atOnce = Math.max(1, recordsPerSecond / CHECKS_PER_SECOND);
        long next = 0;
        do {
            feed.onSchedule(schedule, next, atOnce, times);
            next += atOnce;
        } while (!over.getAsBoolean());
        return times;
    }
}
