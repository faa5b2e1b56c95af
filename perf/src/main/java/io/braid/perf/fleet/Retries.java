package io.braid.perf.fleet;

import io.braid.perf.measure.ResultLine;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/** Classifies errors, counts the retriable ones, and limits how long a request is retried. Owned by one thread. */
final class Retries {
    private static final long MAX_BACKOFF_MS = 200;

    private final Duration timeout;
    private final long maxBackoffMs;
    private final Map<Errors, Long> counts = new TreeMap<>();
    private String lastError = "";
    private long startedNs;
    private long backoffMs;

    Retries(Duration timeout) {
        this(timeout, MAX_BACKOFF_MS);
    }

    Retries(Duration timeout, long maxBackoffMs) {
        this.maxBackoffMs = maxBackoffMs;
        this.timeout = timeout;
    }

    /** Starts the timeout of a new request. */
    void start() {
        startedNs = System.nanoTime();
        backoffMs = 0;
    }

    /** Repeats a request until its response is accepted, and returns that response. A failed attempt may return null. */
    <R> R until(Supplier<R> attempt, Predicate<R> accepted) throws InterruptedException {
        start();
        R response = attempt.get();
        while (response == null || !accepted.test(response)) {
            backOff();
            response = attempt.get();
        }
        return response;
    }

    /**
     * Returns true if there is no error, and false if it is retriable.
     *
     * @param message the broker's error message, or null
     * @throws KafkaException for any other error
     */
    boolean succeeded(short errorCode, String message) {
        if (errorCode == Errors.NONE.code()) {
            return true;
        }
        Errors error = Errors.forCode(errorCode);
        lastError = message == null ? error.name() : error.name() + ": " + message;
        // Apache Kafka can return UNKNOWN_SERVER_ERROR while it creates a partition's log.
        if (!(error.exception() instanceof RetriableException) && error != Errors.UNKNOWN_SERVER_ERROR) {
            throw new KafkaException("the broker responded with " + lastError);
        }
        counts.merge(error, 1L, Long::sum);
        return false;
    }

    /**
     * Waits before the next attempt. The first retry is immediate.
     *
     * @throws KafkaException if the timeout has expired
     */
    void backOff() throws InterruptedException {
        if (System.nanoTime() - startedNs > timeout.toNanos()) {
            throw new KafkaException(
                    "a request still failed after " + timeout.toSeconds() + " s (--limit) with " + lastError);
        }
        Thread.sleep(backoffMs);
        backoffMs = Math.min(maxBackoffMs, backoffMs + 10);
    }

    /** Adds {@code retries} and {@code retryErrors}, and resets them. */
    void drainInto(ResultLine line) {
        line.put("retries", counts.values().stream().mapToLong(Long::longValue).sum())
                .putPairs("retryErrors", counts);
        counts.clear();
    }
}
