package io.braid.perf.nodes;

import io.braid.perf.measure.Driver;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;

/** Runs the steps of a scenario, reports their progress, and ends a step that stalls. Owned by one thread. */
public final class Steps {
    /** An addition to the limit that lets a step's own timeouts expire first, because they name the cause. */
    public static final Duration GRACE = Duration.ofSeconds(10);

    private static final int POLLS_PER_REPORT = 20;
    private static final long POLL_MS = 500;
    private static final String TIMED_OUT = "timed out after ";

    private final AtomicLong progress = new AtomicLong();
    private final Consumer<String> log;
    private final Duration limit;
    private final BooleanSupplier nodesDied;

    /** @param nodesDied whether a node exited unexpectedly, which aborts the step; polled twice per second */
    public Steps(Consumer<String> log, Duration limit, BooleanSupplier nodesDied) {
        this.log = log;
        this.limit = limit;
        this.nodesDied = nodesDied;
    }

    /** Returns the counter of the running step. Each change restarts the timeout. */
    public AtomicLong progress() {
        return progress;
    }

    /** Prints a message. Any thread may call this. */
    public void log(String message) {
        log.accept(message);
    }

    /** A step failure with a human-readable message. */
    public static final class StepFailed extends Exception {
        private static final long serialVersionUID = 1L;

        private final String step;

        StepFailed(String step, String message, Throwable cause) {
            super(message, cause);
            this.step = step;
        }

        public String step() {
            return step;
        }

        public boolean timedOut() {
            return getMessage().startsWith(TIMED_OUT);
        }
    }

    /** Runs a step without a known amount of work. */
    public double run(String name, Driver.Task step) throws StepFailed {
        return run(name, 0, step);
    }

    /**
     * Runs a step on another thread, and returns its duration in seconds.
     *
     * @param total the expected final value of {@link #progress}
     * @throws StepFailed if the step throws or times out, or a node exits
     */
    public double run(String name, long total, Driver.Task step) throws StepFailed {
        progress.set(0);
        log(name);
        long startedNs = System.nanoTime();
        Driver driver = new Driver().start("step", step);
        try {
            supervise(name, total, driver);
            driver.throwIfFailed();
        } catch (KafkaException e) {
            Throwable cause = e.getCause();
            while (cause instanceof ExecutionException && cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw new StepFailed(name, cause + (cause.getCause() == null ? "" : ": " + cause.getCause()), cause);
        } finally {
            driver.interrupt();
        }
        return (System.nanoTime() - startedNs) / 1e9;
    }

    private void supervise(String name, long total, Driver driver) throws StepFailed {
        long done = 0;
        long changedNs = System.nanoTime();
        for (long poll = 1; !driver.join(Duration.ofMillis(POLL_MS)); poll++) {
            if (Thread.currentThread().isInterrupted()) {
                throw new StepFailed(name, "interrupted", null);
            } else if (nodesDied.getAsBoolean()) {
                throw new StepFailed(name, "a node exited unexpectedly", null);
            } else if (progress.get() != done) {
                done = progress.get();
                changedNs = System.nanoTime();
            } else if (System.nanoTime() - changedNs >= limit.toNanos()) {
                throw new StepFailed(name, TIMED_OUT + limit.toSeconds() + " s (--limit)", null);
            }
            if (poll % POLLS_PER_REPORT == 0) {
                String count = total > 0 ? ": " + done + " of " + total : done > 0 ? ": " + done : "";
                log(name + ", " + poll * POLL_MS / 1_000 + " s" + count);
            }
        }
    }
}
