package io.braid.client.consumer;

import io.braid.client.network.Futures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Blocks on results from the event loop for up to {@code apiTimeout}. An interrupt ends the wait, and the interrupt
 * status is restored. Callers must first call {@link ConsumerParts#checkMayWait}.
 */
record Waits(ConsumerParts parts) {

    /** Returns the future's result or throws its failure. */
    <T> T await(CompletableFuture<T> future) {
        try {
            return Futures.await(future, limit().toNanos(), () -> "no response within " + limit().toMillis() + " ms");
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Waits until the targets of all seeks are known. */
    void seeks() {
        long endNs = System.nanoTime() + limit().toNanos();
        long seen = parts.shared.signals();
        while (parts.shared.get(fetcher -> fetcher.positions.isSeeking())) {
            if (!awaitSignal(seen, endNs)) {
                throw new TimeoutException("the target of a seek is not known after " + limit().toMillis()
                        + " ms, so it was not committed; commit again");
            }
            seen = parts.shared.signals();
        }
    }

    /** Waits until the position is known. Throws a pending read error of any partition. */
    long position(TopicPartition partition) {
        long endNs = System.nanoTime() + limit().toNanos();
        while (true) {
            long seen = parts.shared.signals();
            long position = parts.shared.get(fetcher -> fetcher.position(partition, System.nanoTime()));
            if (position >= 0) {
                return position;
            }
            parts.wakeLoop();
            parts.throwFailure();
            if (!awaitSignal(seen, endNs)) {
                throw new TimeoutException(
                        "the position of " + partition + " is not known after " + limit().toMillis() + " ms");
            }
        }
    }

    /** Returns false, without waiting, if the deadline has passed. */
    private boolean awaitSignal(long seen, long endNs) {
        long leftNs = endNs - System.nanoTime();
        try {
            if (leftNs > 0) {
                parts.shared.await(seen, leftNs);
            }
            return leftNs > 0;
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    private Duration limit() {
        return parts.config.apiTimeout();
    }
}
