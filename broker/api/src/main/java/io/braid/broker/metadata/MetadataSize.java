package io.braid.broker.metadata;

import io.braid.image.TopicImage;

/** Decides which topics of a Metadata response are described with their partitions. Stateless. */
final class MetadataSize {
    /** The size of a topic's fields besides its name and partitions, in the version where they are largest. */
    private static final int TOPIC_BYTES = 29;

    private MetadataSize() {}

    /** Returns a number of topics that no response of this size exceeds. */
    static long maxTopics(long maxBytes) {
        return maxBytes / TOPIC_BYTES;
    }

    /**
     * Returns the largest partition count that a topic may have for the response to fit; larger topics get an error
     * instead of partitions. The limit is lowered by powers of two, so the result does not depend on the order of the
     * topics.
     *
     * @return -1 if not even the names fit
     */
    static int maxPartitions(Iterable<TopicImage> topics, ListenerView view, short version, long maxBytes) {
        long[] bytesByWidth = new long[Integer.SIZE];
        long total = 0;
        for (TopicImage topic : topics) {
            total += TOPIC_BYTES + topic.name().length();
            if (total > maxBytes) {
                return -1;
            }
            int replicas = maxReplicas(topic, view);
            bytesByWidth[Integer.SIZE - Integer.numberOfLeadingZeros(topic.partitionCount())] +=
                    (long) topic.partitionCount() * partitionBytes(version, replicas);
        }

        for (int bits = 1; bits < bytesByWidth.length; bits++) {
            total += bytesByWidth[bits];
            if (total > maxBytes) {
                return (1 << (bits - 1)) - 1;
            }
        }
        return Integer.MAX_VALUE;
    }

    /** Moved partitions may differ in their replication factor. */
    private static int maxReplicas(TopicImage topic, ListenerView view) {
        return topic.relocations().isEmpty()
                ? view.shard(topic.shardOf(0)).replicas().size()
                : topic.shardIds().stream()
                        .mapToInt(id -> view.shard(id).replicas().size())
                        .max()
                        .orElseThrow();
    }

    /** Each replica appears twice: in the replicas, and in the in-sync or the offline replicas. */
    private static int partitionBytes(short version, int replicas) {
        int fixed = version >= 9 || version < 5 ? 18 : version < 7 ? 22 : 26;
        return fixed + 2 * Integer.BYTES * replicas;
    }
}
