package io.braid.log.keys;

import java.util.Set;
import org.apache.kafka.common.Uuid;

/** Selects the topics that have a key index. Thread-safe. */
public interface KeyIndexPolicy {
    /** Indexes no topic. */
    KeyIndexPolicy NONE = topic -> Setting.NOT_INDEXED;

    /** A topic's setting. */
    enum Setting {
        INDEXED,
        NOT_INDEXED,
        /** The topic is deleted, or newer than this broker's metadata. Its records are indexed until that is known. */
        UNKNOWN
    }

    /** Returns the current setting. May block. */
    Setting of(Uuid topic);

    /** Returns the indexed headers of an indexed topic. Each name has at most 255 bytes. May block. */
    default Set<String> headers(Uuid topic) {
        return Set.of();
    }

    /** Returns a number that changes after an existing topic has gained or lost its index, or an indexed header. */
    default long version() {
        return 0;
    }

    /** Returns the broker's codecs. */
    default Decompressor decompressor() {
        return Decompressor.NONE;
    }

    /** Returns the size of the hashes in a new index, from 1 to 32. Tests use few bits to force collisions. */
    default int hashBits() {
        return KeyHash.MAX_BITS;
    }
}
