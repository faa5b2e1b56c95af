package io.braid.cli.mirror.verify;

/**
 * A difference between a partition and its source, or a reason why they could not be compared.
 *
 * @param partition the partition, or -1 for an entire topic
 * @param offset the first affected offset, or -1 for an entire partition
 */
public record Difference(String topic, int partition, long offset, Kind kind, String message) {

    /** The kinds of differences. */
    public enum Kind {
        /** The source has a topic, partition or record that the copy lacks. */
        MISSING,
        /** The copy has a topic or record that the source lacks. */
        EXTRA,
        /** Both sides have a record at an offset, but its content or its transaction's outcome differs. */
        DIFFERENT,
        /** The copy has not reached the source's end offset or last stable offset. */
        BEHIND,
        /** The link does not copy the topic or partition. */
        STOPPED,
        /** One side could not be read. */
        UNREADABLE
    }
}
