package io.braid.log.compact;

import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** The compaction settings of all topics. Immutable and thread-safe. */
public interface CompactionPolicy {
    /** Returns a topic's settings, or empty if the topic is unknown or not compacted. */
    Optional<TopicCompaction> of(Uuid topic);

    /** Returns a value that differs between two policies unless their settings are equal. */
    long version();

    /**
     * Returns whether passes may remove abort markers. Every replica that might copy the log's files must support this.
     */
    default boolean removesAbortMarkers() {
        return true;
    }
}
