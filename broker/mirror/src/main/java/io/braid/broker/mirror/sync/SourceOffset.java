package io.braid.broker.mirror.sync;

import io.braid.broker.peer.CopyOffsetsRequest;

/**
 * An offset that a group has committed at the source. It has no leader epoch, because the source's epochs mean nothing
 * here, and a Java consumer waits forever for an epoch that is higher than its leader's.
 */
public record SourceOffset(String topic, int partition, long offset, String metadata) {
    /** Returns the entry for a partition in which the group has no offset. */
    public static SourceOffset absent(String topic, int partition) {
        return new SourceOffset(topic, partition, CopyOffsetsRequest.Offset.DELETED, "");
    }

    boolean isAbsent() {
        return offset < 0;
    }
}
