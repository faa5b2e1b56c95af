package io.braid.broker.group;

import io.braid.broker.group.store.OverflowKey;
import io.braid.protocol.scan.RangeSet;
import org.apache.kafka.common.Uuid;

/** A topic in {@link OverflowOffsets}, of which any partition may have an offset. Created for each lookup. */
public final class OverflowTopic extends TopicOffsets {
    private final OverflowOffsets overflow;
    private final String name;

    OverflowTopic(OverflowOffsets overflow, String name, Uuid topicId) {
        super(topicId);
        this.overflow = overflow;
        this.name = name;
    }

    OverflowKey key(int partition) {
        return overflow.key(name, partition);
    }

    public long maxCommitMs() {
        return overflow.maxCommitMs();
    }

    @Override
    public boolean has(int partition) {
        return true;
    }

    @Override
    public RangeSet occupied(RangeSet among) {
        return among;
    }
}
