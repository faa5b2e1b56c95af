package io.braid.client.consumer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Shares the {@link Fetcher} between the event loop, which fetches, and the application threads, which read. A single
 * lock is held for state changes, but never while records are decoded. Thread-safe.
 */
final class SharedFetcher {
    private static final int MAX_TAKEN = 64;

    private final Fetcher fetcher;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition arrived = lock.newCondition();
    private long signals; // the number of signals so far; guarded by the lock

    SharedFetcher(Fetcher fetcher) {
        this.fetcher = fetcher;
    }

    <T> T get(Function<Fetcher, T> question) {
        lock.lock();
        try {
            return question.apply(fetcher);
        } finally {
            lock.unlock();
        }
    }

    void change(Consumer<Fetcher> change) {
        lock.lock();
        try {
            change.accept(fetcher);
        } finally {
            lock.unlock();
        }
    }

    /** Wakes all waiting threads. */
    void signal() {
        lock.lock();
        try {
            signals++;
            arrived.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the signal count to pass to {@link #await}, so that no later signal is missed. */
    long signals() {
        lock.lock();
        try {
            return signals;
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the signal count differs from {@code seen} or the timeout expires. */
    void await(long seen, long limitNs) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long leftNs = limitNs;
            while (signals == seen && leftNs > 0) {
                leftNs = arrived.awaitNanos(leftNs);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Takes one chunk, or several of a scan, whose chunks are too small to be worth a lock each. All but the last
     * together have fewer records than the limit.
     */
    List<Chunk> take(int maxRecords) {
        List<Chunk> chunks = new ArrayList<>();
        lock.lock();
        try {
            long left = maxRecords;
            while (left > 0 && chunks.size() < MAX_TAKEN) {
                Chunk chunk = fetcher.take();
                if (chunk == null) {
                    break;
                }
                chunks.add(chunk);
                left -= chunk.partition.attached ? chunk.nextOffset - chunk.fromOffset : left;
            }
            return chunks;
        } finally {
            lock.unlock();
        }
    }

    /** See {@link Fetcher#finish}. Returns whether the caller must wake the fetch loop. */
    boolean finish(Chunk chunk, long nextOffset, boolean done) {
        long nowNs = System.nanoTime();
        lock.lock();
        try {
            int epoch = done || chunk.reader == null ? chunk.nextEpoch : chunk.reader.leaderEpoch();
            fetcher.finish(chunk, nextOffset, epoch, done, false, nowNs);
            return fetcher.mayFetch(nowNs);
        } finally {
            lock.unlock();
        }
    }

    /** See {@link Fetcher#readAgain}. */
    void readAgain(Chunk chunk, long nextOffset) {
        change(fetcher -> fetcher.readAgain(chunk, nextOffset, System.nanoTime()));
    }

    /** Converts a duration to nanoseconds, capped at about 146 years. */
    static long nanos(Duration duration) {
        return duration.compareTo(Duration.ofNanos(Long.MAX_VALUE / 2)) > 0 ? Long.MAX_VALUE / 2 : duration.toNanos();
    }
}
