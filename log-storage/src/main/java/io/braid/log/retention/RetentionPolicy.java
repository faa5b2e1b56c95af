package io.braid.log.retention;

import org.apache.kafka.common.Uuid;

/** The retention settings of all topics. Called on background threads, so implementations must be immutable views. */
public interface RetentionPolicy {
    /**
     * Returns a topic's settings. An unknown topic gets {@link Retention#UNLIMITED}, because its data is kept until a
     * topic deletion entry is applied.
     */
    Retention of(Uuid topic);

    /**
     * Looks up many topics at once, which may be faster than individual calls.
     *
     * @param found receives the settings of the first {@code count} topics
     */
    default void of(Uuid[] topics, int count, Retention[] found) {
        for (int i = 0; i < count; i++) {
            found[i] = of(topics[i]);
        }
    }

    /** Returns the time against which record ages are measured, given the shard thread's wall-clock time. */
    default long referenceTimeMs(long nowMs) {
        return nowMs;
    }
}
