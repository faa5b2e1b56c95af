package io.braid.broker.scan;

import io.braid.protocol.scan.ScanFetchRequest;

/**
 * A superset of the partitions that a request selects, which is cheap to test for each committed batch.
 *
 * @param topics a Bloom filter of topic ids
 * @param endPartition exclusive
 */
record ScannedKeys(long topics, int firstPartition, int endPartition) {
    static final ScannedKeys NONE = new ScannedKeys(0, Integer.MAX_VALUE, 0);
    private static final ScannedKeys ALL = new ScannedKeys(-1, 0, Integer.MAX_VALUE);

    ScannedKeys with(ScanFetchRequest.Selection selection) {
        return !selection.pattern().isEmpty()
                ? ALL
                : new ScannedKeys(
                        topics | bitsOf(selection.topicId().getLeastSignificantBits()),
                        Math.min(firstPartition, selection.partitions().first()),
                        Math.max(endPartition, selection.partitions().end()));
    }

    boolean covers(ScannedKeys other) {
        return (topics & other.topics) == other.topics
                && firstPartition <= other.firstPartition
                && other.endPartition <= endPartition;
    }

    boolean mayContain(long topicIdLsb, int partition) {
        return firstPartition <= partition && partition < endPartition && (~topics & bitsOf(topicIdLsb)) == 0;
    }

    /** Returns up to four bits that represent a topic. Topic ids are random. */
    private static long bitsOf(long topicIdLsb) {
        return (1L << topicIdLsb)
                | (1L << (topicIdLsb >>> 6))
                | (1L << (topicIdLsb >>> 12))
                | (1L << (topicIdLsb >>> 18));
    }
}
