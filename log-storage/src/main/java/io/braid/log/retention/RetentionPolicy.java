package io.braid.log.retention;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/** The retention settings of all topics. Called on background threads, so implementations must be immutable views. */
public interface RetentionPolicy {
    /**
     * Returns a topic's settings. An unknown topic gets {@link Retention#UNKNOWN}, because it may be newer than this
     * view, and its data is kept until a topic deletion entry is applied.
     */
    Retention of(Uuid topic);

    /** Returns how long replicas keep a copy of a topic's archived records, or empty if the topic is unknown. */
    default Optional<LocalRetention> local(Uuid topic) {
        return Optional.of(LocalRetention.UNLIMITED);
    }

    /** Returns a number that identifies these settings in a later call of {@link #changedSince}. */
    default long version() {
        return 0;
    }

    /**
     * Returns the few topics whose settings have changed since an earlier version, or empty if any topic may have
     * changed. New and deleted topics need not be included.
     */
    default Optional<Set<Uuid>> changedSince(long version) {
        return Optional.empty();
    }

    /** Returns the time against which record ages are measured, given the shard thread's wall-clock time. */
    default long referenceTimeMs(long nowMs) {
        return nowMs;
    }

    /** Returns these settings for the check of one log, whose readers request some holds. */
    default RetentionPolicy with(RetentionHolds requested) {
        return this;
    }

    /** Returns the holds that apply. */
    default RetentionHolds holds() {
        return RetentionHolds.NONE;
    }

    /** Returns the views and scans that need {@link ExpiryMarks}, for one check. */
    default ExpiryMarks.Selections selections() {
        return (topic, storedAs, offset) -> List.of();
    }
}
