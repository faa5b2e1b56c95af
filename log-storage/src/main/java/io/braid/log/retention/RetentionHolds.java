package io.braid.log.retention;

import org.apache.kafka.common.Uuid;

/** The records of one log that readers still need, and that {@code retention.ms} must not delete yet. Thread-safe. */
public interface RetentionHolds {
    /** The offset of a hold that includes no record. */
    long NOTHING = Long.MAX_VALUE;

    RetentionHolds NONE = (topic, storedAs) -> NOTHING;

    /** Returns the first offset of a partition that must remain. */
    long offset(Uuid topic, int storedAs);

    /** Returns the first log-wide offset from which the records of a topic must remain for the readers of views. */
    default long logOffset(Uuid topic) {
        return NOTHING;
    }
}
