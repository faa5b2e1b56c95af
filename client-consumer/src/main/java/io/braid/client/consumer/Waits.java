package io.braid.client.consumer;

import io.braid.client.network.Failures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Blocks on results from the event loop for up to {@code apiTimeout}. An interrupt ends the wait, and the interrupt
 * status is restored. Callers must first call {@link ConsumerParts#checkMayWait}.
 */
final class Waits {
    private final ConsumerParts parts;
    private final Duration limit;

    Waits(ConsumerParts parts) {
        this.parts = parts;
        this.limit = parts.config.apiTimeout();
    }

    /** Returns the future's result or throws its failure. */
    <T> T await(CompletableFuture<T> future) {
        try {
            return future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptException(e);
        } catch (ExecutionException e) {
            Throwable cause = Failures.cause(e.getCause());
            throw cause instanceof RuntimeException known ? known : new ApiException(cause);
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException("no response within " + limit.toMillis() + " ms", e);
        }
    }

    /** Waits until the targets of all seeks are known. */
    void seeks() {
        long endNs = System.nanoTime() + limit.toNanos();
        try {
            for (long seen = parts.shared.signals();
                    parts.shared.get(fetcher -> fetcher.positions().isSeeking());
                    seen = parts.shared.signals()) {
                long leftNs = endNs - System.nanoTime();
                if (leftNs <= 0) {
                    throw new TimeoutException("the target of a seek is not known after " + limit.toMillis()
                            + " ms, so it was not committed; commit again");
                }
                parts.shared.await(seen, leftNs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptException(e);
        }
    }

    /** Waits until the position is known. Throws a pending read error of any partition. */
    long position(TopicPartition partition) {
        long endNs = System.nanoTime() + limit.toNanos();
        try {
            while (true) {
                long seen = parts.shared.signals();
                long position = parts.shared.get(fetcher -> fetcher.position(partition, System.nanoTime()));
                if (position >= 0) {
                    return position;
                }
                parts.wakeLoop();
                parts.throwFailure();
                long leftNs = endNs - System.nanoTime();
                if (leftNs <= 0) {
                    throw new TimeoutException(
                            "the position of " + partition + " is not known after " + limit.toMillis() + " ms");
                }
                parts.shared.await(seen, leftNs);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptException(e);
        }
    }
}
