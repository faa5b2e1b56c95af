package io.braid.client.producer;

import io.braid.client.RecordHeader;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Shares the accumulator between the application's sending threads and the event loop. A single lock is held while a
 * record is copied or a request is assembled, and threads wait for memory on the lock's condition. Thread-safe.
 */
final class SharedAccumulator {
    static final LongSupplier CLOCK = System::nanoTime;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Accumulator accumulator;

    SharedAccumulator(Accumulator accumulator) {
        this.accumulator = accumulator;
    }

    // ---- sending threads

    /** A record of a conditional append. Never compared for equality. */
    @SuppressWarnings("ArrayRecordComponent")
    record Append(
            TopicState topic,
            int partition,
            long timestamp,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers,
            Object listener) {
        /** Returns a key that uniquely identifies the partition. */
        TopicPartition partitionKey() {
            return new TopicPartition(topic.name, partition);
        }
    }

    /** Applies a function under the lock. It must not complete any batch. */
    <T> T call(Function<Accumulator, T> function) {
        lock.lock();
        try {
            return function.apply(accumulator);
        } finally {
            lock.unlock();
        }
    }

    Accumulator.Appended append(
            TopicState topic,
            int partition,
            long timestamp,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers,
            Object listener) {
        lock.lock();
        try {
            return accumulator.append(topic, partition, timestamp, key, value, headers, listener, CLOCK);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Repeats an append for up to {@code maxWaitNs} until there is memory for it.
     *
     * @param wake called while memory is exhausted, to wake the sender; must not block
     * @throws InterruptedException if the thread is interrupted, in which case nothing was appended
     */
    Accumulator.Appended whenThereIsMemory(
            Function<Accumulator, Accumulator.Appended> attempt, long maxWaitNs, Runnable wake)
            throws InterruptedException {
        long leftNs = maxWaitNs;
        lock.lockInterruptibly();
        try {
            accumulator.waiting(1);
            try {
                while (true) {
                    Accumulator.Appended appended = attempt.apply(accumulator);
                    if (appended != Accumulator.Appended.NO_MEMORY) {
                        return Accumulator.Appended.SEND;
                    }
                    wake.run();
                    if (leftNs <= 0) {
                        return appended;
                    }
                    leftNs = changed.awaitNanos(leftNs);
                }
            } finally {
                accumulator.waiting(-1);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Starts a flush, and wakes threads that are waiting for memory, in case the producer has been closed. */
    long flush() {
        return call(locked -> {
            changed.signalAll();
            return locked.flush();
        });
    }

    // ---- the event loop

    /** The work for one pass of the sender. */
    record PendingWork(boolean needsIdentity, boolean leaderless, List<Lane> lanes, List<CompletedBatch> finished) {}

    PendingWork poll(long nowNs) {
        lock.lock();
        try {
            accumulator.wakeDelayed(nowNs);
            long usedBytes = accumulator.usedBytes();
            accumulator.expire(nowNs);
            // Signal only if memory was freed. Waiting threads wake the sender, so signaling on every pass would cause
            // a busy loop.
            if (accumulator.usedBytes() < usedBytes) {
                changed.signalAll();
            }
            boolean needsIdentity = accumulator.identity().equals(ProducerIdentity.NONE) && accumulator.hasUnfinished();
            List<Lane> lanes = accumulator.lanes();
            lanes.removeIf(lane -> lane.broker == Lane.NO_BROKER || !lane.hasWork());
            return new PendingWork(needsIdentity, accumulator.hasLeaderless(), lanes, accumulator.takeFinished());
        } finally {
            lock.unlock();
        }
    }

    List<Batch> drain(Lane lane, long nowNs) {
        lock.lock();
        try {
            return accumulator.drain(lane, nowNs);
        } finally {
            lock.unlock();
        }
    }

    /** Applies a function to the transaction gate under the lock. */
    <T> T gate(Function<TransactionGate, T> question) {
        return call(locked -> question.apply(locked.gate()));
    }

    /** Applies a change to the accumulator, wakes threads waiting for memory, and returns the completed batches. */
    List<CompletedBatch> change(Consumer<Accumulator> change) {
        lock.lock();
        try {
            change.accept(accumulator);
            changed.signalAll();
            return accumulator.takeFinished();
        } finally {
            lock.unlock();
        }
    }
}
