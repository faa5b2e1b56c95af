package io.braid.log.index;

import io.braid.log.rows.RowSort;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTableSnapshot;
import java.util.Arrays;

/**
 * The partitions of a rolled segment in key order. The keys are copied out of the table, so that sorting them stays
 * within the CPU's cache. Used by one thread.
 */
final class SegmentKeys {
    /** Three numbers per partition: the two halves of the topic id, and the partition (high half) with its head row. */
    private static final int FIELDS = 3;

    private long[] fields;
    private int size;

    /** @param partitions a snapshot taken when the segment rolled */
    SegmentKeys(PartitionTableSnapshot partitions, ActiveIndexView index) {
        fields = new long[FIELDS * Math.min(partitions.cachedRows(), index.rows())];
        partitions.forEach(row -> {
            if (partitions.newestSegment(row) == index.segment()) {
                int at = FIELDS * size++;
                fields[at] = partitions.topicIdMsb(row);
                fields[at + 1] = partitions.topicIdLsb(row);
                fields[at + 2] = (long) partitions.partition(row) << 32
                        | Integer.toUnsignedLong(partitions.newestActiveRow(row));
            }
        });
        int[] sorted = new int[size];
        Arrays.setAll(sorted, i -> FIELDS * i);
        RowSort.sort(sorted, this::compare);
        long[] unsorted = fields;
        fields = new long[FIELDS * size];
        for (int i = 0; i < size; i++) {
            for (int field = 0; field < FIELDS; field++) {
                fields[FIELDS * i + field] = unsorted[sorted[i] + field];
            }
        }
    }

    private int compare(int at, int other) {
        if (fields[at] != fields[other]) {
            return Long.compareUnsigned(fields[at], fields[other]);
        }
        return fields[at + 1] != fields[other + 1]
                ? Long.compareUnsigned(fields[at + 1], fields[other + 1])
                : Long.compare(fields[at + 2], fields[other + 2]);
    }

    int size() {
        return size;
    }

    PartitionKey key(int i) {
        int at = FIELDS * i;
        return new PartitionKey(fields[at], fields[at + 1], (int) (fields[at + 2] >> 32));
    }

    /** Returns the partition's newest row in the segment's in-memory index. */
    int head(int i) {
        return (int) fields[FIELDS * i + 2];
    }
}
