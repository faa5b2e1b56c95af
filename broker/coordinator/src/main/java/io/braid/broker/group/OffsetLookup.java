package io.braid.broker.group;

import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.store.OffsetChanges;
import io.braid.broker.group.store.OverflowKey;
import io.braid.broker.group.store.OverflowValue;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Loads stored offsets for a later decision that needs their current values. The lookup also sees every commit since
 * its creation, even one that has been flushed, so a loaded value is never stale. Owned by the core's thread, except
 * while the values are being read.
 */
public final class OffsetLookup {
    private final OffsetChanges sinceCreation;
    private final OffsetReads reads;
    private final boolean keepsMetadata;
    private final Long2ObjectHashMap<CommittedOffset> loaded = new Long2ObjectHashMap<>(8, 0.65f, false);

    /** The requested offsets of overflows; a value is null if the partition had no offset. */
    private final Map<OverflowOffset, CommittedOffset> loadedOverflow = new HashMap<>();

    private record OverflowOffset(OverflowKey key, Uuid topicId) {}

    /** @param keepsMetadata false if the caller needs only the times, which bounds the memory per offset */
    public OffsetLookup(OffsetStore store, boolean keepsMetadata) {
        this.sinceCreation = store.unflushed();
        this.reads = new OffsetReads(store);
        this.keepsMetadata = keepsMetadata;
    }

    /** Adds an existing offset to the values to load. */
    void request(long key) {
        reads.read(key, offset -> loaded.put(key, keepsMetadata ? offset : withoutMetadata(offset)));
    }

    /** Adds a partition's offset to the values to load, if it is stored. The topic may be null. */
    public void request(TopicOffsets topic, int partition) {
        if (topic instanceof StoredOffsets stored && stored.has(partition)) {
            request(stored.key(partition));
        } else if (topic instanceof OverflowTopic overflow) {
            OverflowOffset wanted = new OverflowOffset(overflow.key(partition), topic.topicId());
            loadedOverflow.put(wanted, null);
            reads.read(
                    topic,
                    partition,
                    offset -> loadedOverflow.put(wanted, keepsMetadata ? offset : withoutMetadata(offset)));
        }
    }

    private static CommittedOffset withoutMetadata(CommittedOffset offset) {
        return new CommittedOffset(offset.offset(), offset.leaderEpoch(), "", offset.commitMs(), offset.expireMs());
    }

    /** Loads the requested values, and then runs {@code step} in this or a later decision. */
    public void load(DecisionContext context, Consumer<DecisionContext> step, Consumer<Errors> onFailure) {
        reads.load(context, step, onFailure);
    }

    /** Returns the current value of an existing offset, or null if it is only in a run and was not requested. */
    CommittedOffset get(long key) {
        CommittedOffset changed = sinceCreation.latest(key);
        return changed != null ? changed : loaded.get(key);
    }

    /** Returns whether the partition's current offset, or its absence, is known without another lookup. */
    public boolean knows(TopicOffsets topic, int partition) {
        if (topic instanceof OverflowTopic overflow) {
            OverflowKey key = overflow.key(partition);
            return sinceCreation.latest(key) != null
                    || loadedOverflow.containsKey(new OverflowOffset(key, topic.topicId()));
        }
        return topic == null || !topic.has(partition) || current(topic, partition) != null;
    }

    /** Returns the offset of a partition that this lookup {@link #knows}, or null if it has none. */
    public CommittedOffset current(TopicOffsets topic, int partition) {
        if (topic == null || !topic.has(partition)) {
            return null;
        }
        if (topic instanceof OverflowTopic overflow) {
            OverflowKey key = overflow.key(partition);
            byte[] changed = sinceCreation.latest(key);
            return changed != null
                    ? OverflowValue.offset(changed, topic.topicId())
                    : loadedOverflow.get(new OverflowOffset(key, topic.topicId()));
        }
        return topic instanceof StoredOffsets stored
                ? get(stored.key(partition))
                : ((HeapOffsets) topic).get(partition);
    }
}
