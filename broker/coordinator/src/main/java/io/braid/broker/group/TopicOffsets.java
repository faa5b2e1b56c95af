package io.braid.broker.group;

import io.braid.protocol.scan.RangeSet;
import org.apache.kafka.common.Uuid;

/** A group's offsets for one topic, by partition. No method reads from disk. Owned by the core's thread. */
public abstract sealed class TopicOffsets permits IndexedOffsets, OverflowTopic {
    private final long idMsb;
    private final long idLsb;

    TopicOffsets(Uuid topicId) {
        idMsb = topicId.getMostSignificantBits();
        idLsb = topicId.getLeastSignificantBits();
    }

    public final Uuid topicId() {
        return new Uuid(idMsb, idLsb);
    }

    final boolean isOf(Uuid topicId) {
        return idMsb == topicId.getMostSignificantBits() && idLsb == topicId.getLeastSignificantBits();
    }

    /** Returns whether the partition may have an offset. The result is exact for {@link IndexedOffsets}. */
    public abstract boolean has(int partition);

    /** Returns the partitions of {@code among} that have an offset, and possibly their neighbors. */
    public abstract RangeSet occupied(RangeSet among);
}
