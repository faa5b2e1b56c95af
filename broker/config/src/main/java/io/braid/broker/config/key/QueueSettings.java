package io.braid.broker.config.key;

import io.braid.broker.config.value.QueueOrdering;

/**
 * The effective settings that control how a share group's records are delivered. Immutable.
 *
 * @param maxRecordLocks the number of records per partition that members can hold at the same time
 * @param maxTenantRecordLocks the same limit for each tenant of a view
 * @param startAgeMs the age of the first record of a new queue, {@link #LATEST} or {@link #EARLIEST}
 * @param delays whether the delay headers of records apply
 */
public record QueueSettings(
        int lockDurationMs,
        int deliveryCountLimit,
        int maxRecordLocks,
        int maxTenantRecordLocks,
        boolean renewals,
        long startAgeMs,
        boolean readCommitted,
        QueueOrdering ordering,
        boolean delays,
        Backoff backoff,
        DeadLetters deadLetters) {
    public static final long LATEST = -1;
    public static final long EARLIEST = -2;

    /** Returns the timestamp of a new queue's first record, {@link #LATEST} or {@link #EARLIEST}. */
    public long startTimestampMs(long nowMs) {
        return startAgeMs < 0 ? startAgeMs : Math.max(0, nowMs - startAgeMs);
    }

    /** Returns whether a group setting applies to share groups. */
    public static boolean isShareGroupKey(String key) {
        return key.startsWith("share.") || key.startsWith("errors.deadletterqueue.");
    }

    /**
     * The wait before a released record is delivered again.
     *
     * @param initialMs the wait after the first delivery, or 0 for no backoff
     * @param jitter the largest fraction, from 0 to 1, that is added to a wait at random
     */
    public record Backoff(long initialMs, long maxMs, double multiplier, double jitter) {
        public static final Backoff NONE = new Backoff(0, 0, 2, 0);

        /** Returns the wait after a number of deliveries, given a random number from 0 to 1. */
        public long waitMs(int deliveries, double random) {
            double waitMs = Math.min((double) maxMs, initialMs * Math.pow(multiplier, deliveries - 1));
            return (long) (waitMs * (1 + jitter * random));
        }
    }

    /**
     * The destination of records that are rejected or out of attempts (KIP-1191).
     *
     * @param topic the topic name, or "" for none
     * @param copiesRecords whether a dead letter has the key, value and headers of its record
     */
    public record DeadLetters(String topic, boolean copiesRecords) {
        public static final DeadLetters NONE = new DeadLetters("", false);

        public boolean enabled() {
            return !topic.isEmpty();
        }
    }
}
