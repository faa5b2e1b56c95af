package io.braid.log.inspect;

import io.braid.log.entry.SortedVisitor;
import io.braid.log.files.LogFiles;
import io.braid.log.index.SegmentIndex;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.sorted.SortedFile;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The end offset of each partition in each run of compacted segments, derived from the files alone. A partition's
 * batches in a run are live only at or above its end offsets in newer runs. Used by one thread.
 */
final class InspectedCompactedEnds {
    /** One table per run. Its {@code nextOffset} field holds each partition's end offset in that run. */
    private final Map<Integer, PartitionTable> runs = new HashMap<>();

    /** Reads the segments; blocks. */
    static InspectedCompactedEnds read(LogFiles files, List<SegmentManifest.Sorted> segments, int logTag)
            throws IOException {
        InspectedCompactedEnds read = new InspectedCompactedEnds();
        for (SegmentManifest.Sorted segment : segments) {
            PartitionTable ends = read.runs.computeIfAbsent(segment.run(), run -> new PartitionTable());
            SortedFile.forEach(files, files.directory().resolve(segment.file()), logTag, new SortedVisitor() {
                private int row;

                @Override
                public void onPartition(PartitionKey key, int previousSegment) {
                    row = ends.findOrAdd(key.idMsb(), key.idLsb(), key.partition());
                }

                @Override
                public void onBatch(long lsn, ByteBuffer batch, long position) {
                    ends.setNextOffset(row, Math.max(ends.nextOffset(row), BatchHeader.lastOffset(batch, 0) + 1));
                }
            });
        }
        return read;
    }

    /** Adds an archived segment from its index; blocks. */
    void add(int run, SegmentIndex index) throws IOException {
        PartitionTable ends = runs.computeIfAbsent(run, none -> new PartitionTable());
        index.forEach(entry -> {
            int row = ends.findOrAdd(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition());
            ends.setNextOffset(row, Math.max(ends.nextOffset(row), entry.lastOffset() + 1));
            return true;
        });
    }

    /** Returns the offset below which the runs after {@code run} supersede a partition's batches. Pass -1 for all runs. */
    long endAfter(int run, PartitionKey key) {
        long end = 0;
        for (Map.Entry<Integer, PartitionTable> one : runs.entrySet()) {
            int row = one.getKey() > run ? one.getValue().find(key.idMsb(), key.idLsb(), key.partition()) : -1;
            end = row < 0 ? end : Math.max(end, one.getValue().nextOffset(row));
        }
        return end;
    }
}
