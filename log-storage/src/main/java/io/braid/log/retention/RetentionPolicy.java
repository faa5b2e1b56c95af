package io.braid.log.retention;

import org.apache.kafka.common.Uuid;

/** What the retention settings of topics are. Called on background threads: implementations are immutable views. */
public interface RetentionPolicy {
    /** Those of a topic; {@link Retention#UNLIMITED} when it is unknown, as its data is kept until a topic-deleted entry says otherwise. */
    Retention of(Uuid topic);

    /**
     * Those of many topics, which may take less time for each than asking for it alone.
     *
     * @param found gets those of the first {@code count} topics
     */
    default void of(Uuid[] topics, int count, Retention[] found) {
        for (int i = 0; i < count; i++) {
            found[i] = of(topics[i]);
        }
    }

    /** Returns the time against which ages are measured, given the time of the shard's thread. */
    default long referenceTimeMs(long nowMs) {
        return nowMs;
    }
}
