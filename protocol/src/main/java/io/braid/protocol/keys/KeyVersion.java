package io.braid.protocol.keys;

import java.util.Objects;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;

/**
 * The state of a key on which an append can depend. It is defined only if the topic's {@link KeyPlacement} has homes.
 *
 * @param fingerprint the {@link KeyPlacement#fingerprint} under which the version was read
 * @param offset the offset of the key's last committed record in its home partition, or {@link #NO_RECORD}
 * @param timestampMs that record's timestamp, or -1. It distinguishes the records of a log that has lost and reused the offset
 */
public record KeyVersion(Uuid topicId, long fingerprint, long offset, long timestampMs) {
    public static final long NO_RECORD = -1;

    private static final long ANY_RECORD = Long.MAX_VALUE;
    /** The timestamp that marks {@link #onlyOutsideHome}. Release 0.5.0 parses such a version as {@link #absent}. */
    private static final long OUTSIDE_HOME = -2;

    /** The timestamp that marks {@link #unerasedSince} the version 0. Later versions count downward from it. */
    private static final long UNERASED = -3;

    private static final String NO_RECORD_TEXT = "none";
    private static final int RADIX = 36;

    public KeyVersion {
        Objects.requireNonNull(topicId);
        timestampMs = offset == NO_RECORD && timestampMs > OUTSIDE_HOME ? -1 : timestampMs;
        if (fingerprint <= 0 || offset < NO_RECORD) {
            throw new IllegalArgumentException("invalid key version: fingerprint=" + fingerprint + " offset=" + offset);
        }
    }

    /** Returns the version of a key without a record. */
    public static KeyVersion absent(Uuid topicId, long fingerprint) {
        return new KeyVersion(topicId, fingerprint, NO_RECORD, -1);
    }

    /**
     * Parses the result of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is not a version
     */
    public static KeyVersion parse(String text) {
        String[] parts = text.split("\\.", -1);
        try {
            if (parts.length == 3 && parts[2].equals(NO_RECORD_TEXT)) {
                return absent(Uuid.fromString(parts[0]), Long.parseLong(parts[1], RADIX));
            }
            if (parts.length == 4) {
                return new KeyVersion(
                        Uuid.fromString(parts[0]),
                        Long.parseLong(parts[1], RADIX),
                        Long.parseLong(parts[2]),
                        Long.parseLong(parts[3], RADIX));
            }
        } catch (IllegalArgumentException e) {
            throw invalid(text, e);
        }
        throw invalid(text, null);
    }

    private static IllegalArgumentException invalid(String text, Exception cause) {
        return new IllegalArgumentException(
                "'" + text + "' is not a key version; use the version that a read or append of the key returned",
                cause);
    }

    /** Returns a condition that every version with a record meets. Leaders evaluate it from {@code metadata.version} 17. */
    public KeyVersion withAnyRecord() {
        return withRecord(ANY_RECORD, -1);
    }

    /** Returns whether this is a result of {@link #withAnyRecord}. */
    public boolean isAnyRecord() {
        return offset == ANY_RECORD;
    }

    /**
     * Returns a condition that also fails after an erasure of keys in the topic. Only an absent key needs that, because an erasure
     * returns a key to that version. Leaders evaluate it from {@code metadata.version} 17.
     *
     * @param lastErasure the metadata version of the last erasure that the client knows
     */
    public KeyVersion unerasedSince(long lastErasure) {
        return offset == NO_RECORD && !isOnlyOutsideHome() ? withRecord(NO_RECORD, UNERASED - lastErasure) : this;
    }

    /** Returns the argument of {@link #unerasedSince} if this is its result. */
    public OptionalLong lastErasure() {
        return offset == NO_RECORD && timestampMs <= UNERASED
                ? OptionalLong.of(UNERASED - timestampMs)
                : OptionalLong.empty();
    }

    /** Returns the version of a key that has records, but none in its home. */
    KeyVersion onlyOutsideHome() {
        return withRecord(NO_RECORD, OUTSIDE_HOME);
    }

    /** Returns whether an append must first read the key, because the home's leader cannot see whether its records remain. */
    public boolean isOnlyOutsideHome() {
        return offset == NO_RECORD && timestampMs == OUTSIDE_HOME;
    }

    /** Returns the part of this version that the home's leader can check. */
    public KeyVersion inHome() {
        return isOnlyOutsideHome() ? absent(topicId, fingerprint) : this;
    }

    public KeyVersion withRecord(long newOffset, long newTimestampMs) {
        return new KeyVersion(topicId, fingerprint, newOffset, newTimestampMs);
    }

    /** Returns a form that is safe in URLs and, within quotes, in entity tags. */
    @Override
    public String toString() {
        return topicId + "." + Long.toString(fingerprint, RADIX) + "."
                + (offset == NO_RECORD && !isOnlyOutsideHome()
                        ? NO_RECORD_TEXT
                        : offset + "." + Long.toString(timestampMs, RADIX));
    }
}
