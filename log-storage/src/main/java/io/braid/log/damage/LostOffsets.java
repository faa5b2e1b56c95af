package io.braid.log.damage;

import io.braid.log.entry.EntryHeader;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Consecutive offsets whose batches are corrupt or missing. The last offset is inclusive. */
record LostOffsets(PartitionKey partition, long first, long last) {
    /** Joins the adjacent batches of a partition. */
    static List<LostOffsets> of(List<DamagedBatch> batches) {
        List<LostOffsets> ranges = new ArrayList<>();
        for (DamagedBatch batch : batches) {
            LostOffsets before = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
            boolean joins = before != null
                    && before.partition.equals(batch.partition())
                    && before.last + 1 == batch.baseOffset();
            long first = joins ? ranges.remove(ranges.size() - 1).first : batch.baseOffset();
            ranges.add(new LostOffsets(batch.partition(), first, batch.lastOffset()));
        }
        return ranges;
    }

    /** Returns the offsets in a hole. An index that recovery has built omits them, but the headers may have survived. Blocks. */
    static List<LostOffsets> in(Hole hole) throws IOException {
        List<LostOffsets> ranges = of(SegmentCheck.batchesIn(hole));
        ByteBuffer bytes = ranges.isEmpty() ? HoleEntries.remains(hole) : ByteBuffer.allocate(0);
        for (int at = 0; at < bytes.limit(); at += EntryHeader.ALIGNMENT) {
            if (HoleEntries.hasIntactHeader(bytes, at) && EntryHeader.isBatch(bytes, at)) {
                long first = EntryHeader.baseOffset(bytes, at);
                long last = BatchHeader.lastOffset(bytes, EntryHeader.payload(bytes, at));
                ranges.add(new LostOffsets(EntryHeader.key(bytes, at), first, Math.max(first, last)));
            }
        }
        return ranges;
    }

    String describe(Function<PartitionKey, String> names) {
        return names.apply(partition) + " offsets " + first + ".." + last;
    }
}
