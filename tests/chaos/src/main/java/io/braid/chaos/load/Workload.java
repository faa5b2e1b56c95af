package io.braid.chaos.load;

import io.braid.chaos.history.Errors;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.measure.Driver;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.KafkaException;

/**
 * One client of a run, on a dedicated thread. It only records its operations in the history; a check in
 * {@code io.braid.chaos.check} verifies them. Any thread may stop it.
 */
public abstract class Workload {
    protected static final Duration POLL = Duration.ofMillis(200);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);

    /**
     * The error of a race in kafka-clients 4.4 with the consumer group protocol. The network thread invalidates a position, as
     * after a leader change, while a poll advances it. The poll's other records are lost, so the consumer must not continue.
     */
    private static final String POSITION_RACE = "Cannot set a new position without a valid current position";

    /** The process name in the history. */
    public final String name;

    protected final Clients clients;
    protected final HistoryFile history;
    protected final Random random;
    private final Driver driver = new Driver();

    protected Workload(Clients clients, String name, long seed) {
        this.clients = clients;
        this.history = clients.history();
        this.name = name;
        this.random = new Random(seed);
    }

    /** Runs until {@link #stopping}. Is called again if it returns early or throws an expected error. */
    protected abstract void run() throws InterruptedException;

    /** Any other exception fails the run, which would prove nothing without its clients. */
    protected boolean isExpected(RuntimeException error) {
        return error instanceof KafkaException || POSITION_RACE.equals(error.getMessage());
    }

    /** Records an expected error, and backs off. */
    void onError(RuntimeException error) throws InterruptedException {
        history.error(name, error);
        Thread.sleep(POLL.toMillis());
    }

    /** Handles an expected error of a workload that cannot restart. */
    final void endWith(RuntimeException error) {
        history.note(Op.Note.Kind.ERROR, name, "ended: " + Errors.text(error));
        stop();
    }

    public final void start() {
        driver.start("chaos-" + name, () -> {
            try {
                while (!stopping()) {
                    runOnce();
                }
            } catch (RuntimeException | Error e) {
                history.stuck(name, "the workload failed: " + e);
            }
        });
    }

    private void runOnce() throws InterruptedException {
        try {
            run();
        } catch (RuntimeException e) {
            if (!isExpected(e)) {
                throw e;
            }
            onError(e);
        }
    }

    /** Requests a stop after the current operation. */
    public final void stop() {
        driver.stop();
    }

    protected final boolean stopping() {
        return driver.stopping();
    }

    /** Stops and interrupts the workload, so that it does not wait for a cluster that no longer exists. */
    final void abandon() {
        driver.interrupt();
    }

    /** Waits for the workload to end, and returns false on timeout. */
    public final boolean join(Duration timeout) {
        return driver.join(timeout);
    }

    /** Stops the workloads together, and waits for them. */
    static void stopAll(List<? extends Workload> workloads) {
        workloads.forEach(Workload::stop);
        workloads.forEach(workload -> workload.join(STOP_TIMEOUT));
    }
}
