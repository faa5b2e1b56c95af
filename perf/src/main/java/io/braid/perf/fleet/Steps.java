package io.braid.perf.fleet;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ProgressLines;
import io.braid.perf.nodes.TimeLimit;
import io.braid.perf.nodes.TimeLimit.StepFailed;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Runs the steps of a scenario, reports their progress, and ends a step that stalls. Owned by one thread. */
public final class Steps implements AutoCloseable {
    private static final long REPORT_MS = 10_000;

    /** Lets a step's own timeouts expire first, because they name the cause. */
    private static final long GRACE_SECONDS = 10;

    private final AtomicLong progress = new AtomicLong();
    private final PrintWriter err;
    private final String prefix;
    private final TimeLimit limit;

    public Steps(PrintWriter err, String prefix, Duration limit, BooleanSupplier nodesDied) {
        this.err = err;
        this.prefix = prefix;
        this.limit = new TimeLimit(limit.toSeconds() + GRACE_SECONDS, nodesDied, progress::get);
    }

    /** Returns the counter that the running step increases. */
    public AtomicLong progress() {
        return progress;
    }

    /** Prints a message. Any thread may call this. */
    void log(String message) {
        err.println(prefix + ": " + message);
        err.flush();
    }

    /**
     * Runs a step on another thread.
     *
     * @param total the expected final value of {@link #progress}
     * @return the duration in seconds
     */
    public double run(String name, long total, Driver.Task step) throws StepFailed {
        progress.set(0);
        log(name);
        long startedNs = System.nanoTime();
        new ProgressLines(
                        err,
                        prefix + ": " + name + ",",
                        REPORT_MS,
                        () -> String.format(Locale.ROOT, "%,d of %,d", progress.get(), total))
                .during(() -> within(name, step));
        return (System.nanoTime() - startedNs) / 1e9;
    }

    private void within(String name, Driver.Task step) throws StepFailed {
        try {
            limit.run(name, step);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + name, e);
        }
    }

    @Override
    public void close() {
        limit.close();
    }
}
