package io.braid.broker.share;

/** Receives the counts for the metrics of queues. Called on shard threads; must not block. */
@FunctionalInterface
public interface QueueEvents {
    QueueEvents NONE = (kind, records) -> {};

    /** An event in the life of a record. */
    enum Kind {
        DELIVERED,
        ACCEPTED,
        RELEASED,
        REJECTED,
        RENEWED,
        LOCK_EXPIRED,
        OUT_OF_ATTEMPTS,
        DEAD_LETTERED,
        REDRIVEN,
        INVALID_DELAY,
        CONTENT_OMITTED,
        CIRCULAR,
        LOST,
        DEAD_LETTER_EXPIRED
    }

    void count(Kind kind, long records);
}
