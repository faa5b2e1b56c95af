package io.braid.log.recovery;

import io.braid.log.index.BatchLocation;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentIndex;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.StringJoiner;

/** Describes the batches in a corrupt range of a segment, based on its index. Stateless; blocks. */
public final class HeldBatches {
    /** The number of partitions listed by name; the rest are only counted. */
    private static final int NAMED = 8;

    private HeldBatches() {}

    /** Lists the partitions and offsets of the batches that overlap a range of positions. */
    public static String describe(SegmentIndex index, long fromPosition, long toPosition) throws IOException {
        StringJoiner named = new StringJoiner(", ");
        int[] found = {0};
        index.forEach(entry -> {
            String offsets = offsets(index, entry, fromPosition, toPosition);
            if (!offsets.isEmpty() && found[0]++ < NAMED) {
                named.add(partition(entry.key()) + " offsets " + offsets);
            }
            return true;
        });
        return found[0] <= NAMED ? named.toString() : named + " and " + (found[0] - NAMED) + " more partitions";
    }

    public static String partition(PartitionKey key) {
        return key.topicId() + "-" + key.partition();
    }

    /** Formats inclusive offset ranges, such as {@code 4..9 12..12}. */
    private static String offsets(SegmentIndex index, DirectoryEntry entry, long fromPosition, long toPosition)
            throws IOException {
        StringJoiner ranges = new StringJoiner(" ");
        long first = -1;
        long last = -1;
        for (int row = entry.firstRow(); row < entry.firstRow() + entry.batches(); row++) {
            BatchLocation batch = index.batch(row);
            boolean hit = batch.position() < toPosition && batch.position() + batch.sizeBytes() > fromPosition;
            if (hit && first >= 0 && batch.baseOffset() == last + 1) {
                last = batch.lastOffset();
            } else if (hit) {
                addRange(ranges, first, last);
                first = batch.baseOffset();
                last = batch.lastOffset();
            }
        }
        addRange(ranges, first, last);
        return ranges.toString();
    }

    private static void addRange(StringJoiner ranges, long first, long last) {
        if (first >= 0) {
            ranges.add(first + ".." + last);
        }
    }
}
