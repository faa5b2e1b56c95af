package io.braid.chaos.load;

import io.braid.chaos.history.Errors;
import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;
import io.braid.perf.measure.load.LoadProducer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;

/** A producer on a dedicated thread that sends records at a steady rate to random partitions. */
final class Writer extends Workload {
    /** The number of consecutive fatal errors after which the producer is replaced. */
    private static final int GIVE_UP_AFTER = 50;

    private final LoadPlan plan;
    private final int number;
    private final LoadProducer producer;
    private final long intervalNs;
    private volatile int fatal;

    /** @param number a producer number that is unique in the history */
    Writer(Clients clients, LoadPlan plan, int number, ClientLibrary library) {
        super(clients, "w" + number, plan.seed() + number);
        this.plan = plan;
        this.number = number;
        this.intervalNs = 1_000_000_000L * LoadPlan.WRITERS / plan.recordsPerSecond();
        this.producer = library.producer(clients, name);
    }

    /** Whether the producer has failed permanently and must be replaced. */
    boolean failedPermanently() {
        return fatal >= GIVE_UP_AFTER;
    }

    /** Stops, and waits for in-flight records unless the timeout is zero. Afterward, every send is in the history. */
    void close(Duration timeout) {
        stopAll(List.of(this));
        try {
            producer.close(timeout);
        } catch (KafkaException e) {
            endWith(e);
        } catch (RuntimeException | Error e) {
            history.stuck(name, "cannot close the producer: " + e);
        }
    }

    @Override
    void onError(RuntimeException error) {
        endWith(error);
    }

    @Override
    public void run() {
        long dueNs = System.nanoTime();
        for (int sequence = 0; !stopping(); sequence++) {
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
                name,
                partition,
                value,
                outcome,
                offset,
                error == null ? "" : Errors.text(error)));
    }
}
