package io.braid.perf.measure;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.Supplier;

/** Prints progress to standard error at a fixed interval, from a dedicated thread. Immutable. */
public record ProgressLines(PrintWriter err, String description, long intervalMs, Supplier<String> now) {
    private static final long INTERVAL_MS = 1_000;

    /** The task whose progress is reported. */
    @FunctionalInterface
    public interface Work<E extends Exception> {
        void run() throws E;
    }

    /**
     * Creates a reporter that prints once per second.
     *
     * @param description the prefix of each line
     * @param now describes the current progress; must be thread-safe
     */
    public ProgressLines(PrintWriter err, String description, Supplier<String> now) {
        this(err, description, INTERVAL_MS, now);
    }

    /** Runs the task on the calling thread and reports progress until it returns or throws. */
    public <E extends Exception> void during(Work<E> work) throws E {
        long startedNs = System.nanoTime();
        try (Driver reporter = new Driver()) {
            reporter.every("perf-progress", intervalMs, () -> {
                double seconds = (System.nanoTime() - startedNs) / 1e9;
                err.printf(Locale.ROOT, "%s %.0f s: %s%n", description, seconds, now.get());
                err.flush();
            });
            work.run();
        }
    }
}
