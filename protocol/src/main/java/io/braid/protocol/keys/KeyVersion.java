package io.braid.protocol.keys;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * The state of a key on which an append can depend. It is defined only if the topic's {@link KeyPlacement} has homes.
 *
 * @param fingerprint the {@link KeyPlacement#fingerprint} under which the version was read
 * @param offset the offset of the key's last committed record in its home partition, or {@link #NO_RECORD}
 */
public record KeyVersion(Uuid topicId, long fingerprint, long offset) {
    public static final long NO_RECORD = -1;

    private static final String NO_RECORD_TEXT = "none";
    private static final int RADIX = 36;

    public KeyVersion {
        Objects.requireNonNull(topicId);
        if (fingerprint <= 0 || offset < NO_RECORD) {
            throw new IllegalArgumentException("invalid key version: fingerprint=" + fingerprint + " offset=" + offset);
        }
    }

    /**
     * Parses the result of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is not a version
     */
    public static KeyVersion parse(String text) {
        String[] parts = text.split("\\.", -1);
        try {
            if (parts.length == 3) {
                return new KeyVersion(
                        Uuid.fromString(parts[0]),
                        Long.parseLong(parts[1], RADIX),
                        parts[2].equals(NO_RECORD_TEXT) ? NO_RECORD : Long.parseLong(parts[2]));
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

    public KeyVersion withOffset(long newOffset) {
        return new KeyVersion(topicId, fingerprint, newOffset);
    }

    /** Returns a form that is safe in URLs and, within quotes, in entity tags. */
    @Override
    public String toString() {
        return topicId + "." + Long.toString(fingerprint, RADIX) + "."
                + (offset == NO_RECORD ? NO_RECORD_TEXT : Long.toString(offset));
    }
}
