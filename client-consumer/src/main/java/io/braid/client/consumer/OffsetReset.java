package io.braid.client.consumer;

import java.time.Duration;
import java.util.Objects;

/**
 * The policy for where to start in a partition that has no committed offset, or whose position is out of range.
 * Immutable.
 *
 * @param age how far back to start with {@link Kind#BY_DURATION}; otherwise zero
 */
public record OffsetReset(Kind kind, Duration age) {
    /** The available policies. */
    public enum Kind {
        EARLIEST,
        LATEST,
        NONE,
        BY_DURATION
    }

    public OffsetReset {
        Objects.requireNonNull(kind, "kind");
        if (age.isNegative()) {
            throw new IllegalArgumentException("age must not be negative: " + age);
        }
    }

    /** Starts at the earliest available record. */
    public static OffsetReset earliest() {
        return new OffsetReset(Kind.EARLIEST, Duration.ZERO);
    }

    /** Starts at the end of the log, with the next record that is written. */
    public static OffsetReset latest() {
        return new OffsetReset(Kind.LATEST, Duration.ZERO);
    }

    /** Does not reset the position. Polls fail until the application seeks. */
    public static OffsetReset none() {
        return new OffsetReset(Kind.NONE, Duration.ZERO);
    }

    /**
     * Starts at the first record that is no older than {@code age}, or at the end of the log if there is none
     * (KIP-1106).
     */
    public static OffsetReset byDuration(Duration age) {
        return new OffsetReset(Kind.BY_DURATION, age);
    }
}
