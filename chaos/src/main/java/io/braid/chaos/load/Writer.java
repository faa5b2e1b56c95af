package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;
import io.braid.perf.measure.LoadProducer;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.errors.RetriableException;

/** A producer on a dedicated thread that sends records at a steady rate to random partitions. */
final class Writer implements Runnable {
    /** The number of consecutive fatal errors after which the producer is replaced. */
    private static final int GIVE_UP_AFTER = 50;

    private final LoadPlan plan;
    private final HistoryFile history;
    private final int number;
    private final Random random;
    private final LoadProducer producer;
    private final long intervalNs;
    private volatile boolean stopping;
    private volatile int fatal;

    /** @param number a producer number that is unique in the history */
    Writer(LoadPlan plan, HistoryFile history, int number, LoadProducer producer, long seed) {
        this.plan = plan;
        this.history = history;
        this.number = number;
        this.random = new Random(seed);
        this.intervalNs = 1_000_000_000L * plan.writers() / plan.recordsPerSecond();
        this.producer = producer;
    }

    /** Asks the thread to stop sending; callable from any thread. */
    void stop() {
        stopping = true;
    }

    /** Whether the producer has failed permanently and must be replaced. */
    boolean failedPermanently() {
        return fatal >= GIVE_UP_AFTER;
    }

    /**
     * Waits for in-flight records, or abandons them if the timeout is zero. Afterward, every send is in the history.
     * Call after the thread has exited.
     */
    void close(Duration timeout) {
        producer.close(timeout);
    }

    @Override
    public void run() {
        long dueNs = System.nanoTime();
        for (int sequence = 0; !stopping; sequence++) {
            send(Value.of(number, sequence));
            dueNs = Math.max(dueNs + intervalNs, System.nanoTime() - 100 * intervalNs);
            LockSupport.parkNanos(dueNs - System.nanoTime());
        }
    }

    private void send(long value) {
        int partition = random.nextInt(plan.partitions());
        int size = random.nextInt(50) == 0 ? plan.recordBytes() * 20 : 1 + random.nextInt(2 * plan.recordBytes());
        long sentMs = history.nowMs();
        InSend inSend = new InSend();
        try {
            producer.send(
                    plan.topic(),
                    partition,
                    Payload.of(value, size),
                    (offset, error) -> complete(value, partition, sentMs, offset, error, inSend));
        } catch (RuntimeException e) {
            record(value, partition, sentMs, Outcome.FAIL, -1, e);
        }
        inSend.returned = true;
    }

    /**
     * Tracks whether send() is still running. An error reported before it returns means that the record was never
     * queued.
     */
    private static final class InSend {
        private final Thread thread = Thread.currentThread();
        private volatile boolean returned;

        boolean running() {
            return !returned && Thread.currentThread() == thread;
        }
    }

    private void complete(long value, int partition, long sentMs, long offset, Exception error, InSend inSend) {
        if (error == null) {
            fatal = 0;
            record(value, partition, sentMs, Outcome.OK, offset, null);
        } else {
            record(value, partition, sentMs, inSend.running() ? Outcome.FAIL : Outcome.INFO, -1, error);
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // The count is approximate, so lost updates are harmless.
    private void record(long value, int partition, long sentMs, Outcome outcome, long offset, Exception error) {
        if (error != null && !(error instanceof RetriableException)) {
            fatal++;
        }
        history.add(new Op.Send(
                history.nowMs(),
                sentMs,
                "w" + number,
                partition,
                value,
                outcome,
                offset,
                error == null ? "" : Errors.text(error)));
    }
}
