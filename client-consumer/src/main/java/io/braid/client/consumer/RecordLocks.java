package io.braid.client.consumer;

import io.braid.client.consumer.RecordLock.Acknowledgement;
import io.braid.client.routing.BrokerNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The records that a share consumer holds. Decides how many more to fetch, and which to renew or return. Thread-safe:
 * the event loop adds records and collects acknowledgements, and handler threads take and finish records.
 */
final class RecordLocks {
    /** The amount of work to fetch in advance. */
    private static final long PREFETCH_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** The time after which a record that no handler has taken is returned for other members. */
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int RENEWALS_PER_LOCK = 3;
    private static final int SMOOTHING = 8;

    private final int concurrency;
    private final int maxPrefetch;
    private final long maxProcessingNs;
    private final LongSupplier clock;
    private final Map<RecordLock.Id, RecordLock> held = new LinkedHashMap<>();
    private final Deque<RecordLock> waiting = new ArrayDeque<>();
    private final List<Acknowledgement> unsent = new ArrayList<>();
    private int running;
    private long meanHandlingNs = Long.MAX_VALUE; // unknown
    private boolean stopped;

    /** Whether the latest record is a retry. It may crash the process, which would use up the last attempts of prefetched retries. */
    private boolean retrying;

    RecordLocks(int concurrency, int maxPrefetch, long maxProcessingNs, LongSupplier clock) {
        this.concurrency = concurrency;
        this.maxPrefetch = maxPrefetch;
        this.maxProcessingNs = maxProcessingNs;
        this.clock = clock;
    }

    /** Returns the number of records to fetch now. Waits for half of the prefetch to drain, to keep fetches large. */
    synchronized int demand() {
        if (retrying && running + waiting.size() >= concurrency) {
            return 0;
        }
        int prefetch = (int) Math.min(maxPrefetch, concurrency * PREFETCH_NS / Math.max(1, meanHandlingNs));
        int free = concurrency + prefetch - running - waiting.size();
        return !stopped && free > prefetch / 2 ? free : 0;
    }

    /** Adds an acquired record. If it is still being handled under an earlier lock, that handler gets the new lock. */
    synchronized void add(RecordLock lock) {
        retrying = lock.deliveryCount > 1;
        RecordLock earlier = held.putIfAbsent(lock.id, lock);
        if (earlier != null) {
            earlier.grant = lock.grant;
            earlier.renewedNs = lock.renewedNs;
            earlier.lost = false;
        } else if (stopped) {
            end(lock, ShareOutcome.RETURN);
        } else {
            waiting.add(lock);
            notify();
        }
    }

    /** Waits for a record to handle. Returns null once the consumer has stopped. */
    synchronized RecordLock take() throws InterruptedException {
        returnStale(clock.getAsLong());
        while (waiting.isEmpty() && !stopped) {
            wait();
        }
        RecordLock lock = waiting.poll();
        if (lock != null) {
            lock.started = true;
            lock.startedNs = clock.getAsLong();
            running++;
        }
        return lock;
    }

    synchronized void finish(RecordLock lock, ShareOutcome outcome) {
        long tookNs = clock.getAsLong() - lock.startedNs;
        meanHandlingNs =
                meanHandlingNs == Long.MAX_VALUE ? tookNs : meanHandlingNs + (tookNs - meanHandlingNs) / SMOOTHING;
        running--;
        end(lock, outcome);
    }

    private void end(RecordLock lock, ShareOutcome outcome) {
        if (held.remove(lock.id, lock)) {
            unsent.add(new Acknowledgement(lock, lock.grant.broker(), outcome));
        }
    }

    /** Renews and returns the locks that are due. Releases and reports the records whose handlers take too long. */
    synchronized List<RecordLock> maintain() {
        long nowNs = clock.getAsLong();
        returnStale(nowNs);
        List<RecordLock> overdue = new ArrayList<>();
        for (RecordLock lock : held.values()) {
            if (lock.started && nowNs - lock.startedNs > maxProcessingNs) {
                overdue.add(lock);
            } else if (!lock.lost && nowNs - lock.renewedNs >= lock.grant.durationNs() / RENEWALS_PER_LOCK) {
                lock.renewedNs = nowNs;
                unsent.add(new Acknowledgement(lock, lock.grant.broker(), ShareOutcome.RENEW));
            }
        }
        overdue.forEach(this::abandon);
        return overdue;
    }

    private void returnStale(long nowNs) {
        for (RecordLock lock = waiting.peek(); lock != null; lock = waiting.peek()) {
            if (nowNs - lock.renewedNs < Math.min(MAX_WAIT_NS, lock.grant.durationNs() / RENEWALS_PER_LOCK)) {
                return;
            }
            end(waiting.remove(), ShareOutcome.RETURN);
            meanHandlingNs = Long.MAX_VALUE; // the estimate was too low
        }
    }

    private void abandon(RecordLock lock) {
        lock.lost = true;
        end(lock, ShareOutcome.RELEASE);
    }

    /** Marks locks as lost, and keeps those that are waiting from the handlers. Returns whether any lock matched. */
    synchronized boolean lose(Predicate<RecordLock> which) {
        List<RecordLock> lost = held.values().stream().filter(which).toList();
        for (RecordLock lock : lost) {
            lock.lost = true;
            if (!lock.started) {
                end(lock, ShareOutcome.RETURN); // in case the broker still has the lock
            }
        }
        waiting.removeIf(lock -> lock.lost);
        return !lost.isEmpty();
    }

    /** Returns the waiting records, and all that arrive later. */
    synchronized void stop() {
        stopped = true;
        waiting.forEach(lock -> end(lock, ShareOutcome.RETURN));
        waiting.clear();
        notifyAll();
    }

    /** Stops, and releases the records of running handlers, whose outcomes are then ignored. */
    synchronized void abandonAll() {
        stop();
        List.copyOf(held.values()).forEach(this::abandon);
    }

    synchronized List<Acknowledgement> takeAcknowledgements() {
        List<Acknowledgement> taken = List.copyOf(unsent);
        unsent.clear();
        return taken;
    }

    /** Returns whether a broker has granted a lock whose outcome has not been collected. */
    synchronized boolean owes(BrokerNode broker) {
        return unsent.stream().anyMatch(next -> next.broker().equals(broker))
                || held.values().stream().anyMatch(lock -> lock.grant.broker().equals(broker));
    }
}
