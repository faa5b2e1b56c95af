package io.braid.protocol.page;

/**
 * The totals of the topics that share a prefix.
 *
 * @param prefix the common prefix, or the full name of a topic that is not grouped with others
 * @param records the number of records from log start offset to log end offset
 * @param bytes the size of their batches
 * @param written the number of records ever written
 */
public record TopicSum(String prefix, long topics, long partitions, long records, long bytes, long written) {
    public static TopicSum none(String prefix) {
        return new TopicSum(prefix, 0, 0, 0, 0, 0);
    }

    /** Returns the sum of both totals, with this instance's prefix. */
    public TopicSum plus(TopicSum other) {
        return new TopicSum(
                prefix,
                topics + other.topics,
                partitions + other.partitions,
                records + other.records,
                bytes + other.bytes,
                written + other.written);
    }
}
