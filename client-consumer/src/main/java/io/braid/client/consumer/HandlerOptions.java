package io.braid.client.consumer;

import java.time.Duration;
import java.util.Objects;

/**
 * Controls how records are delivered to a {@link RecordHandler}. Immutable.
 *
 * @param parallelism the number of handler threads, from 1 to 1,024
 * @param commit whether the consumer or the application commits offsets
 * @param retryBackoff the initial delay before a failed record is redelivered; it doubles with each failure
 * @param retryBackoffMax the maximum delay before a redelivery
 */
public record HandlerOptions(int parallelism, Commit commit, Duration retryBackoff, Duration retryBackoffMax) {
    /** How the offsets of handled records are committed. */
    public enum Commit {
        /** The consumer commits periodically, when partitions are revoked, and when it is closed. */
        AUTO,
        /** The application commits. */
        MANUAL
    }

    public HandlerOptions {
        Objects.requireNonNull(commit, "commit");
        if (parallelism < 1 || parallelism > 1024) {
            throw new IllegalArgumentException("parallelism must be 1 to 1024: " + parallelism);
        }
        if (retryBackoff.isNegative() || retryBackoff.isZero() || retryBackoffMax.compareTo(retryBackoff) < 0) {
            throw new IllegalArgumentException("retryBackoff must be positive and at most retryBackoffMax: "
                    + retryBackoff + ", " + retryBackoffMax);
        }
    }

    /** Returns the defaults: one thread per processor, automatic commits, and a backoff from 100 ms to 10 s. */
    public static HandlerOptions defaults() {
        return new HandlerOptions(
                Runtime.getRuntime().availableProcessors(),
                Commit.AUTO,
                Duration.ofMillis(100),
                Duration.ofSeconds(10));
    }

    public HandlerOptions withParallelism(int threads) {
        return new HandlerOptions(threads, commit, retryBackoff, retryBackoffMax);
    }

    public HandlerOptions withCommit(Commit by) {
        return new HandlerOptions(parallelism, by, retryBackoff, retryBackoffMax);
    }

    public HandlerOptions withRetryBackoff(Duration first, Duration max) {
        return new HandlerOptions(parallelism, commit, first, max);
    }
}
