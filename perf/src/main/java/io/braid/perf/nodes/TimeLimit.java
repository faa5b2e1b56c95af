package io.braid.perf.nodes;

import io.braid.perf.measure.Driver;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Runs a step on a separate thread and interrupts it on timeout. Owned by one thread. */
public final class TimeLimit implements AutoCloseable {
    private static final long POLL_MS = 500;
    private static final String TIMED_OUT = "timed out after ";

    private final ExecutorService thread = Executors.newCachedThreadPool(runnable -> {
        Thread created = new Thread(runnable, "step");
        created.setDaemon(true);
        return created;
    });
    private final long seconds;
    private final BooleanSupplier nodesDied;
    private final LongSupplier progress;

    /** @param nodesDied whether a node exited unexpectedly, which aborts the step; polled twice per second */
    public TimeLimit(long seconds, BooleanSupplier nodesDied) {
        this(seconds, nodesDied, () -> 0);
    }

    /** @param progress a thread-safe counter; each change restarts the timeout */
    public TimeLimit(long seconds, BooleanSupplier nodesDied, LongSupplier progress) {
        this.progress = progress;
        this.seconds = seconds;
        this.nodesDied = nodesDied;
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

    /**
     * Runs a step.
     *
     * @throws StepFailed if the step throws or times out, or a node exits
     */
    public <T> T within(String step, Callable<T> work) throws StepFailed, InterruptedException {
        Future<T> running = thread.submit(work);
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long done = progress.getAsLong();
        try {
            while (true) {
                try {
                    return running.get(POLL_MS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    if (progress.getAsLong() != done) {
                        done = progress.getAsLong();
                        deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
                    }
                    boolean died = nodesDied.getAsBoolean();
                    if (died || System.nanoTime() - deadlineNs >= 0) {
                        running.cancel(true);
                        String limit = TIMED_OUT + seconds + " s (--limit)";
                        throw new StepFailed(step, died ? "a node exited unexpectedly" : limit, e);
                    }
                }
            }
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            while (cause instanceof ExecutionException && cause.getCause() != null) {
                cause = cause.getCause();
            }
            throw new StepFailed(step, cause.toString(), cause);
        }
    }

    /** Like {@link #within}, for a step without a result. */
    public void run(String step, Driver.Task task) throws StepFailed, InterruptedException {
        within(step, () -> {
            task.run();
            return null;
        });
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
