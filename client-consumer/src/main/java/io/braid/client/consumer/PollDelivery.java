package io.braid.client.consumer;

import io.braid.client.consumer.group.GroupMember;
import io.braid.client.consumer.group.MemberIdentity;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Delivers records through {@code poll}. One thread polls at a time, and it also runs the application's tasks.
 * Thread-safe.
 */
final class PollDelivery<K, V> {
    private final ConsumerParts parts;
    private final Puller<K, V> puller;
    private final Interceptors<K, V> interceptors;
    private final AtomicReference<Thread> polling = new AtomicReference<>(); // null if no thread is polling
    private volatile boolean wokenUp;
    private volatile MemberIdentity polledAs = MemberIdentity.NONE;

    PollDelivery(ConsumerParts parts, Puller<K, V> puller, Interceptors<K, V> interceptors) {
        this.parts = parts;
        this.puller = puller;
        this.interceptors = interceptors;
    }

    /**
     * Registers the current thread as the polling thread, which excludes all others. Returns false if a thread is
     * already registered.
     */
    boolean claim() {
        return polling.compareAndSet(null, Thread.currentThread());
    }

    /** See {@link Consumer#poll}. */
    ConsumerRecords<K, V> poll(long timeoutNs) {
        if (!claim()) {
            throw new IllegalStateException("another thread is polling, or poll was called from within poll");
        }
        try {
            return doPoll(timeoutNs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptException(e);
        } finally {
            polling.set(null);
        }
    }

    private ConsumerRecords<K, V> doPoll(long timeoutNs) throws InterruptedException {
        long startNs = System.nanoTime();
        parts.alive(startNs);
        while (true) {
            long seen = parts.shared.signals();
            // Read the identity before the records. Otherwise the member could lose their partitions and rejoin in
            // between, and the records would be attributed to its new identity.
            polledAs = parts.member.map(GroupMember::identity).orElse(MemberIdentity.NONE);
            parts.rebalances.checkIdle();
            parts.tasks.run();
            ConsumerRecords<K, V> records = puller.collect();
            if (!records.isEmpty()) {
                parts.metrics.onRecords(records.count());
                return interceptors.onConsume(records);
            }
            parts.throwFailure();
            long leftNs = timeoutNs - (System.nanoTime() - startNs);
            if (leftNs <= 0 || wokenUp) {
                wokenUp = false;
                return records;
            }
            parts.shared.await(seen, leftNs);
            parts.checkOpen();
        }
    }

    /** Returns the member's identity at the time the last poll collected records. */
    MemberIdentity polledAs() {
        return polledAs;
    }

    /** See {@link Consumer#wakeup}. */
    void wakeup() {
        wokenUp = true;
        parts.shared.signal();
    }
}
