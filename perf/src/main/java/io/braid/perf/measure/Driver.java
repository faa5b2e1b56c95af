package io.braid.perf.measure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Runs the clients and samplers of a load, each on a dedicated thread. It stops them together, and passes their first
 * failure to the thread that waits for them. Thread-safe.
 */
public final class Driver implements AutoCloseable {
    static final Duration FOREVER = Duration.ofDays(365);

    @FunctionalInterface
    public interface Task {
        void run() throws Exception;
    }

    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicReference<KafkaException> failure = new AtomicReference<>();

    /** Starts a task. A task that does not end by itself must check {@link #stopping}. */
    public Driver start(String name, Task task) {
        Thread thread = new Thread(() -> run(name, task), name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
        return this;
    }

    private void run(String name, Task task) {
        try {
            task.run();
        } catch (Exception | Error e) {
            failure.compareAndSet(null, new KafkaException(name + " failed: " + e, e));
        }
    }

    /** Repeats a task until the driver stops, with a pause before each run. */
    public Driver every(String name, long pauseMs, Task task) {
        return start(name, () -> {
            while (!stopped.await(pauseMs, TimeUnit.MILLISECONDS)) {
                task.run();
            }
        });
    }

    /** Runs a step with the numbers 0, 1, 2, ... until the driver stops. */
    public Driver repeat(String name, LongConsumer step) {
        return start(name, () -> {
            for (long number = 0; !stopping(); number++) {
                step.accept(number);
            }
        });
    }

    /** Requests that the tasks end, without waiting for them. */
    public void stop() {
        stopped.countDown();
    }

    public boolean stopping() {
        return stopped.getCount() == 0;
    }

    /** Like {@link #stop}, but also interrupts blocking calls. */
    public void interrupt() {
        stop();
        threads.forEach(Thread::interrupt);
    }

    public boolean isDone() {
        return threads.stream().noneMatch(Thread::isAlive);
    }

    /** Waits up to the timeout for each task, and returns whether all have ended. */
    public boolean join(Duration timeout) {
        try {
            for (Thread thread : threads) {
                thread.join(timeout.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return isDone();
    }

    /** Waits until the tasks end by themselves, and throws their first failure. */
    public void finish() {
        if (!join(FOREVER)) {
            interrupt();
            throw new InterruptException("interrupted while waiting for the load");
        }
        throwIfFailed();
    }

    public void throwIfFailed() {
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    /** Like {@link Wait#forNone}, but also throws as soon as a task fails. */
    public long awaitNone(String problem, Duration timeout, long pollMs, LongSupplier remaining) {
        return Wait.forNone(problem, timeout, pollMs, () -> {
            throwIfFailed();
            return remaining.getAsLong();
        });
    }

    /** Stops the tasks and waits for them. */
    @Override
    public void close() {
        stop();
        join(FOREVER);
    }
}
