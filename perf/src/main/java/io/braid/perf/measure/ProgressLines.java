package io.braid.perf.measure;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Logs the number and rate of records every second, from a dedicated thread. Immutable. */
public record ProgressLines(Consumer<String> log, String activity, LongSupplier records, int recordBytes) {
    private static final long INTERVAL_MS = 1_000;

    /** Runs the task on the calling thread and reports progress until it returns or throws. */
    public void during(Runnable task) {
        AtomicLong last = new AtomicLong(records.getAsLong());
        try (Driver reporter = new Driver()) {
            reporter.every("perf-progress", INTERVAL_MS, () -> {
                long now = records.getAsLong();
                long rate = now - last.getAndSet(now);
                log.accept(activity + ": " + now + " records, " + rate + "/s, "
                        + Sample.number(rate * 1e-6 * recordBytes) + " MB/s");
            });
            task.run();
        }
    }
}
