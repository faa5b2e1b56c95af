package io.braid.log.archive;

import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentWalk;
import io.braid.log.segment.CompactedCursor;
import io.braid.log.segment.Segment;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;

/** The sizes of the live and dead batches in an archived segment. */
public record ObjectUsage(long liveBytes, long deadBytes, long liveBatches) {
    /** Reads a segment's entire directory. Blocks, but never for the store. */
    static ObjectUsage of(Segment segment, TableReader partitions, CompactedCursor compacted) throws IOException {
        long bytes = 0;
        long deadBytes = 0;
        long liveBatches = 0;
        SegmentWalk walk = new SegmentWalk(segment.index());
        for (DirectoryEntry entry = walk.next().orElse(null);
                entry != null;
                entry = walk.next().orElse(null)) {
            PartitionKey key = entry.key();
            PartitionState state = partitions.find(key.idMsb(), key.idLsb(), key.partition());
            long start = state == null
                    ? Long.MAX_VALUE
                    : Math.max(state.logStartOffset(), compacted.supersededBelow(segment, key));
            bytes += entry.bytes();
            if (entry.lastOffset() < start) {
                deadBytes += entry.bytes();
            } else {
                liveBatches += entry.batches();
                for (int i = 0; entry.firstOffset() < start && walk.batch(i).lastOffset() < start; i++) {
                    deadBytes += walk.batch(i).sizeBytes();
                    liveBatches--;
                }
            }
        }
        return new ObjectUsage(bytes - deadBytes, deadBytes, liveBatches);
    }
}
