package io.braid.broker.group;

import io.braid.broker.group.record.CommittedOffset;
import io.braid.protocol.scan.RangeSet;
import java.util.Arrays;
import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.Uuid;

/**
 * A group's offsets for a topic in which it has few. A single offset is stored without a map, because a group may consume a
 * million topics of one partition each. Owned by the core's thread.
 */
final class HeapOffsets extends IndexedOffsets {
    private static final int MIN_CAPACITY = 8;

    // Unused once the map exists.
    private int onlyPartition;
    private CommittedOffset only;

    private Int2ObjectHashMap<CommittedOffset> many;

    HeapOffsets(Uuid topicId) {
        super(topicId);
    }

    @Override
    public boolean has(int partition) {
        return get(partition) != null;
    }

    @Override
    int size() {
        return many != null ? many.size() : only != null ? 1 : 0;
    }

    /** Returns the offset, or null. */
    CommittedOffset get(int partition) {
        return many != null ? many.get(partition) : partition == onlyPartition ? only : null;
    }

    /** Returns the previous offset, or null. */
    CommittedOffset put(int partition, CommittedOffset offset) {
        if (many == null && (only == null || partition == onlyPartition)) {
            CommittedOffset previous = only;
            onlyPartition = partition;
            only = offset;
            return previous;
        }
        if (many == null) {
            many = new Int2ObjectHashMap<>(MIN_CAPACITY, 0.65f, false);
            many.put(onlyPartition, only);
            only = null;
        }
        return many.put(partition, offset);
    }

    /** Returns the removed offset, or null. Shrinks the map, so that its size follows the number of offsets. */
    CommittedOffset remove(int partition) {
        if (many == null) {
            return get(partition) == null ? null : put(partition, null);
        }
        CommittedOffset removed = many.remove(partition);
        if (many.size() == 1) {
            onlyPartition = partitions()[0];
            only = many.get(onlyPartition);
            many = null;
        } else if (many.size() < many.capacity() / MIN_CAPACITY) {
            many.compact();
        }
        return removed;
    }

    @Override
    int[] partitions() {
        if (many == null) {
            return only == null ? new int[0] : new int[] {onlyPartition};
        }
        int[] numbers = new int[many.size()];
        int[] count = {0};
        many.forEachInt((partition, offset) -> numbers[count[0]++] = partition);
        Arrays.sort(numbers);
        return numbers;
    }

    @Override
    public RangeSet occupied(RangeSet among) {
        return RangeSet.of(Arrays.stream(partitions()).filter(among::contains));
    }
}
